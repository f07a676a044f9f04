import type { EventName } from '../../replication/events/event.ts';
import { formatFields, type ClusterEvent } from '../event.ts';
import { clusterSentences } from './cluster.ts';
import { faultSentences } from './faults.ts';
import { leaderlessSentences } from './leaderless.ts';
import { leadershipSentences } from './single-leader/leadership.ts';
import { logSentences } from './single-leader/log.ts';
import { multiLeaderSentences } from './multi-leader.ts';
import type { EventSentences, EventWords } from './sentence.ts';

const sentences: EventSentences<EventName> = {
  ...clusterSentences,
  ...faultSentences,
  ...leadershipSentences,
  ...logSentences,
  ...multiLeaderSentences,
  ...leaderlessSentences,
  unknown: (who, { event, ...fields }) => `${who} reported ${event} ${formatFields(fields)}`.trimEnd(),
};

function findWords({ name }: ClusterEvent): EventWords<ClusterEvent['fields']> {
  const row = sentences[name];
  // The compiler does not see that the row and the fields belong to the same name.
  return (typeof row === 'function' ? { sentence: row } : row) as EventWords<ClusterEvent['fields']>;
}

/**
 * An event as a sentence without a full stop: `n2 became the leader of epoch 2`. It can contain users' text, unescaped.
 * With the `log` of the cluster, the end of a fault names the fault's kind.
 */
export function describeEvent(event: ClusterEvent, log: readonly ClusterEvent[] = []): string {
  const { node, fields } = event;
  const sentence = findWords(event).sentence(node ?? 'The cluster', fields, log);
  return fields.shard === undefined ? sentence : `${sentence} (shard ${fields.shard})`;
}

/** The fields of an event in words; null if their names and values are clear enough. */
export function describeEventDetails(event: ClusterEvent): string | null {
  const { fields } = event;
  const text = findWords(event).details?.(fields) ?? null;
  return text === null || fields.shard === undefined ? text : `${text} shard=${fields.shard}`;
}

/** The three lengths in which a page names an event. */
export function labelEvent(event: ClusterEvent): {
  readonly text: string;
  readonly title: string;
  readonly short: string;
} {
  const name = event.name === 'unknown' ? event.fields.event : event.name;
  const { label, loss, title = name.replaceAll('-', ' ') } = findWords(event);
  return { title, text: label?.(event.fields) ?? describeEvent(event), short: loss?.(event.fields) ?? title };
}
