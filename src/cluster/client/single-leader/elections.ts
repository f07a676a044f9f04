import type { Snapshot } from '../../../model/snapshot.ts';
import { majorityOf } from '../../../replication/quorum.ts';
import type { ErrorCode } from '../../control/error-table.ts';
import { isDown } from '../cluster-view.ts';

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
export function canElect({ options: { failover }, nodes }: Snapshot): boolean {
  const running = nodes.filter((node) => !isDown(node) && node.state !== 'paused').length;
  if (failover === 'quorum') return running >= majorityOf(nodes.length);
  return failover === 'naive' && running > 0;
}
