import { formatDuration } from '../../lib/duration.ts';
import { count, joinWithAnd, someOf } from '../../lib/text.ts';
import type { EventFields, EventName } from '../../replication/events/event.ts';
import type { ClusterEvent } from '../event.ts';

/** All the words for one event. */
export interface EventWords<Fields> {
  /** The news comes first, because a narrow screen cuts the end. `who` is the node of the event. */
  readonly sentence: (who: string, fields: Fields, log: readonly ClusterEvent[]) => string;
  /** The text after the name in `replab events`. The default is the fields with their names. */
  readonly details?: (fields: Fields) => string;
  /** The text beside a node in the diagram of a page, which has little room. The default is the sentence. */
  readonly label?: (fields: Fields) => string;
  /** The words on a flag of a page, if the name is no plain English even without its hyphens. */
  readonly title?: string;
  /** The flag of a loss says what was lost. The default is the title. */
  readonly loss?: (fields: Fields) => string;
}

/** The words for these events. Most need only their sentence. */
export type EventSentences<Names extends EventName> = {
  readonly [Name in Names]: EventWords<EventFields[Name]> | EventWords<EventFields[Name]>['sentence'];
};

// A sentence makes each of its parts before `sayIf` drops some. So the functions below accept absent fields.

export function sayCount(number: number | null | undefined, noun: string): string {
  return count(number ?? 0, noun);
}

export function sayTime(ms: number | undefined): string {
  return formatDuration(ms ?? 0);
}

/** `4@n2` is `epoch 4`. */
export function sayEpoch(epoch: string | null | undefined): string {
  return `epoch ${String(epoch).split('@')[0]}`;
}

/** `4@n2/120` is `entry 120`. */
export function sayEntry(position: string | null | undefined): string {
  return `entry ${String(position).split('/').at(-1)}`;
}

/** The node in an epoch or a position, such as `4@n2.1/120`. */
export function sayOrigin(text: string | null | undefined): string {
  return /n\d+/.exec(String(text))?.[0] ?? String(text);
}

/** `n1,n2,n3` is `n1, n2 and n3`. */
export function sayNames(list: string | null | undefined): string {
  const names = String(list).split(/[, ]/);
  return names.length > 4 ? someOf(names) : joinWithAnd(names);
}

/** A part of a sentence that needs a field which may be absent, empty or zero. */
export function sayIf(field: unknown, text: string): string {
  return field ? text : '';
}
