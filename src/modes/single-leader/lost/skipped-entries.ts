import type { ClusterEvent } from '../../../model/event.ts';

/**
 * A skipped entry stays in the log, so positions do not show that its changes are gone. They are gone from the cluster
 * once that node leads, unless it has copied a snapshot in between. Returns a sentence for each such entry.
 */
export function listSkippedByLeaders(events: readonly ClusterEvent[]): readonly string[] {
  return events.flatMap(({ name, node, fields }, i) => {
    if (name !== 'skipped') return [];
    const next = events
      .slice(i)
      .filter((later) => later.node === node && later.fields['shard'] === fields['shard'])
      .find((later) => later.name === 'promoted' || later.name === 'snapshot-installed');
    return next?.name === 'promoted'
      ? [
          `${node} skipped the entry ${fields['at']} and then became the leader, without the changes of that entry`,
        ]
      : [];
  });
}
