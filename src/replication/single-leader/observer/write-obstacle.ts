/**
 * Says why a running leader cannot get writes acknowledged.
 *
 * For example, with `sync 1`, a leader that reaches no follower has the obstacle `synchronous follower missing`, and
 * `status` says "writes are blocked: n1 waits for a synchronous follower".
 */
import { formatDuration } from '../../../lib/duration.ts';
import type { NodeId } from '../../node-id.ts';
import { describeObstacle, type WriteObstacle, type WriteSituation } from '../../status/mode-page.ts';
import { copiesRequired } from '../ack-rule.ts';
import { readSettings } from '../settings.ts';
import type { LogReplicaReport } from './replica-view.ts';

export const syncFollowerMissing = 'synchronous follower missing';

/** For the built-in nodes. */
export function findLeaderObstacle(situation: WriteSituation): WriteObstacle | null {
  const { node, reached, replicas, options } = situation;
  if (replicas[node]?.['lease'] === false)
    return describeObstacle('leader without lease', 'refused', `${node} has no lease`);

  // The leader fails a write at its timeout, so a confirmation that comes later is of no use.
  const { writeTimeoutMs } = readSettings(options);
  const confirming = reached.filter((id) => {
    const {
      role,
      leader = null,
      stopped = null,
      keptOut,
    } = (replicas[id] ?? {}) as Partial<LogReplicaReport>;
    const follows = role !== 'leader' && (leader ?? node) === node && stopped === null && keptOut !== true;
    return follows && situation.measureRoundTrip(id) < writeTimeoutMs;
  });
  return findSyncObstacle(situation, confirming);
}

/** Compares the followers that can confirm a write with those that the option `sync` asks for. */
export function findSyncObstacle(
  { node, members, options, replicas }: WriteSituation,
  confirming: readonly NodeId[],
): WriteObstacle | null {
  const { sync, onSyncLost, syncTimeoutMs } = readSettings(options);
  const needed = copiesRequired(sync, members.length);
  const named = needed.node === node ? null : needed.node;
  const hasEnough = confirming.length >= needed.count;
  if (hasEnough && (named === null || confirming.includes(named))) return null;
  if (replicas[node]?.['degraded'] === true) return null;

  const why = sync.kind === 'majority' ? 'no majority' : syncFollowerMissing;
  const cause =
    sync.kind === 'majority'
      ? `needs a quorum of ${needed.count + 1} nodes, and has ${confirming.length + 1}`
      : describeSyncWait(needed.count, confirming.length, named);
  const goesOn = onSyncLost === 'degrade' || (onSyncLost === 'handover' && hasEnough);
  return describeSyncObstacle(why, `${node} ${cause}`, goesOn ? syncTimeoutMs : undefined);
}

/** `forMs`: after this time, the leader goes on without the followers that it has waited for. */
export function describeSyncObstacle(why: string, cause: string, forMs: number | undefined): WriteObstacle {
  if (forMs === undefined) return describeObstacle(why, 'blocked', cause);
  return { why, notice: { effect: `writes stall for ${formatDuration(forMs)}`, cause }, forMs };
}

/** As a clause without the leader's name. */
export function describeSyncWait(needed: number, confirming: number, named: NodeId | null = null): string {
  if (named !== null) return `waits for its synchronous follower ${named}`;
  if (needed === 1) return 'waits for a synchronous follower';
  return `waits for ${needed} synchronous followers, and has ${confirming}`;
}
