import type { ClusterEvent } from '../../../model/event.ts';
import { diskLossBy } from '../../../replication/events/disk-loss.ts';
import { diskOf, incarnationOf, type DiskId, type NodeId } from '../../../replication/node-id.ts';

/**
 * The disks that nodes lost before this `up`: wiped, replaced by an older copy, or without unsynced data. Writes may have
 * been lost with them. For example, after `kill n2 --wipe` and `down --keep`, n2 has its second disk, and this returns its
 * first. Disks that a `reset` replaced do not count.
 */
export function replacedDisks(
  events: readonly ClusterEvent[],
  nodes: readonly { readonly id: NodeId; readonly disk: DiskId }[],
): readonly DiskId[] {
  const sinceReset = events.slice(events.findLastIndex(({ name }) => name === 'reset') + 1);
  const losers = new Set(sinceReset.filter((event) => diskLossBy(event) !== null).map(({ node }) => node));
  // The disks of a node are numbered from 1, so the lost one has the number before the present one.
  return nodes
    .filter(({ id }) => losers.has(id))
    .map(({ id, disk }) => diskOf(id, Math.max(1, incarnationOf(disk) - 1)));
}
