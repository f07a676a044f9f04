import { majorityOf } from '../quorum.ts';
import { minCopies } from './ack-rule.ts';
import type { SingleLeaderSettings } from './settings.ts';

/**
 * Whether a failover may lose acknowledged writes. It loses none if each group of nodes that can choose a leader
 * contains a copy of each acknowledged write. Under quorum failover such a group is a majority; otherwise it may be a
 * single node. The promise assumes that the settings stay the same and that no promotion is forced. Without quorum
 * failover, it also assumes that no disk is lost and that the members stay the same.
 *
 * Example, with `sync 1` and quorum failover: a write has 2 copies. Of 3 nodes, any 2 include one of them, so nothing is
 * lost. Of 5 nodes, the 3 without a copy can elect a leader.
 */
export function mayLoseWrites(
  { sync, onSyncLost, failover }: Pick<SingleLeaderSettings, 'sync' | 'onSyncLost' | 'failover'>,
  memberCount: number,
): boolean {
  const copies = minCopies({ sync, onSyncLost }, memberCount);
  const choosers = failover === 'quorum' ? majorityOf(memberCount) : 1;
  return copies + choosers <= memberCount;
}
