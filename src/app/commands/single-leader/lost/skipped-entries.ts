import type { ClusterConnection } from '../../../../cluster/client/cluster-connection.ts';
import type { ClusterEvent } from '../../../../model/event.ts';

/**
 * A skipped entry stays in the log, so positions do not show that its changes are gone. They are gone from the cluster
 * once that node leads, unless it has copied a snapshot in between. Returns a sentence for each such entry.
 */
export async function listSkippedByLeaders(cluster: ClusterConnection): Promise<readonly string[]> {
  const all: ClusterEvent[] = [];
  await cluster.request('events', { after: 0, follow: false }, { onItem: (event) => all.push(event) });
  const events = all.slice(all.findLastIndex(({ name }) => name === 'reset') + 1);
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
