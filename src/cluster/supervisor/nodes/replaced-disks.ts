import type { ClusterEvent } from '../../../model/event.ts';
import { diskLossBy } from '../../../replication/events/disk-loss.ts';
import { diskOf, incarnationOf, type DiskId, type NodeId } from '../../../replication/node-id.ts';

/**
 * The disks that nodes lost before `up`: wiped, replaced by an older copy, or without unsynced data. Disks that a
 * `reset` replaced do not count.
 */
export function replacedDisks(
  events: readonly ClusterEvent[],
  nodes: readonly { readonly id: NodeId; readonly disk: DiskId }[],
): readonly DiskId[] {
  const since = events.slice(events.findLastIndex(({ name }) => name === 'reset') + 1);
  const losing = new Set(since.flatMap((event) => (diskLossBy(event) === null ? [] : [event.node])));
  return nodes.flatMap(({ id, disk }) =>
    losing.has(id) ? [diskOf(id, Math.max(1, incarnationOf(disk) - 1))] : [],
  );
}
