import { formatDuration } from '../../lib/duration.ts';
import { count, joinWithAnd, someOf } from '../../lib/text.ts';
import type { ClusterEvent } from '../event.ts';

type Fields = ClusterEvent['fields'];
export type EventField = Fields[string] | undefined;

/**
 * Sentences by the names of their events. The news comes first, because a narrow screen cuts the end. `who` is the node
 * of the event.
 */
export type EventSentences = Readonly<
  Record<string, (who: string, fields: Fields, log: readonly ClusterEvent[]) => string>
>;

export function sayCount(number: EventField, noun: string): string {
  return count(Number(number), noun);
}

export function sayTime(ms: EventField): string {
  return formatDuration(Number(ms));
}

/** `4@n2` is `epoch 4`. */
export function sayEpoch(epoch: EventField): string {
  return `epoch ${String(epoch).split('@')[0]}`;
}

/** `4@n2/120` is `entry 120`. */
export function sayEntry(position: EventField): string {
  return `entry ${String(position).split('/').at(-1)}`;
}

/** The node in an epoch or a position, such as `4@n2.1/120`. */
export function sayOrigin(text: EventField): string {
  return /n\d+/.exec(String(text))?.[0] ?? String(text);
}

/** `n1,n2,n3` is `n1, n2 and n3`. */
export function sayNames(list: EventField): string {
  const names = String(list).split(/[, ]/);
  return names.length > 4 ? someOf(names) : joinWithAnd(names);
}

/** A part of a sentence that needs a field which may be absent, empty or zero. */
export function sayIf(field: EventField, text: string): string {
  return field ? text : '';
}
