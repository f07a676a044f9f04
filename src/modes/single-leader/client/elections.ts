import type { Snapshot } from '../../../model/snapshot.ts';
import { isAutomatic } from '../../../replication/single-leader/failover-options.ts';
import type { ErrorCode } from '../../../cluster/control/errors/error-table.ts';
import { isDown } from '../../../cluster/client/cluster-view.ts';
import { withLeaders } from './view.ts';

/** Clients get these errors while the leader changes. All are definite, so the operation can be sent again. */
export const errorsDuringElection: readonly ErrorCode[] = [
  'no-leader',
  'leader-unknown',
  'not-leader',
  'not-sent',
  'fenced',
  'stale-leader',
  'no-quorum',
  'node-down',
  'rewinding',
  'copying',
];

/**
 * True if the nodes replace a leader by themselves, and enough of them run. Links do not count, because they often heal
 * while a client waits.
 */
export function canElect(snapshot: Snapshot): boolean {
  const { options, nodes, votesNeeded } = withLeaders(snapshot, 'elections');
  // A node that is only slow to answer has no `member`, and may well vote.
  const running = nodes.filter(
    (node) => !isDown(node) && node.state !== 'paused' && (node.member ?? 'full') === 'full',
  );
  return isAutomatic(options['failover']) && running.length >= Math.max(1, votesNeeded);
}
