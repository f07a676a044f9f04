import type { LossRow, LossTable } from '../mode.ts';
import { failoverKinds } from './failover-options.ts';
import { mayLoseWrites } from './loss-promise.ts';
import { readSettings } from './settings.ts';

/** For each value of `sync`, the writes that are at risk if any are. */
const risks = [
  ['none', 'writes that the new leader has not received'],
  ['1', 'a write, if the one follower with it is absent'],
  ['2', 'a write, if both followers with it are absent'],
  ['NODE', 'recent writes, if NODE is absent'],
  ['majority', 'a write, if all followers with it are absent'],
  ['all', 'a write, if all followers with it are absent'],
] as const;

export const failoverLosses: LossTable = {
  title: 'Acknowledged writes that a failover may lose',
  rows: (maxNodes) =>
    failoverKinds.flatMap((failover) =>
      risks.map(([sync, writes]): LossRow => {
        const settings = { failover, sync };
        const fromNodes = findSmallestLosing(settings, maxNodes);
        return { settings, loses: fromNodes === null ? null : { fromNodes, writes } };
      }),
    ),
  notes: [
    'For example, quorum with --sync 1 loses nothing on 3 nodes: every majority has each write.',
    'A node is absent if it is down or cut off while the new leader is chosen.',
    'With --on-sync-lost degrade, every value of --sync counts as none.',
    'The table assumes that no promotion is forced and that disks keep their data.',
    'It also assumes unchanged settings and, without quorum, that no node is added or removed.',
  ],
};

/** The number of nodes in the smallest cluster that may lose writes; null if no cluster may. */
function findSmallestLosing(texts: LossRow['settings'], maxNodes: number): number | null {
  const settings = readSettings(texts);
  for (let nodes = 1; nodes <= maxNodes; nodes += 1) if (mayLoseWrites(settings, nodes)) return nodes;
  return null;
}
