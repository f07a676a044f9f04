/**
 * Says why a running leader cannot get writes acknowledged, so that a pause in the writes of a run can be explained.
 *
 * For example, with `sync 1`, a leader that reaches no follower has the obstacle `synchronous follower missing`.
 */
import type { WriteObstacle, WriteSituation } from '../../status/mode-page.ts';
import { copiesRequired } from '../ack-rule.ts';
import { readSettings } from '../settings.ts';

/**
 * Of the other nodes, the `alive` ones have a process, the `heard` ones send heartbeats, and the `reached` ones can confirm
 * a write.
 */
export function findLeaderObstacle({
  node,
  members,
  alive,
  reached,
  heard,
  options,
  replica,
}: WriteSituation): WriteObstacle | null {
  const { sync, onSyncLost, syncTimeoutMs, electionTimeoutMs } = readSettings(options);
  if (replica['lease'] === false) return { why: 'leader without lease' };

  // Redis with this option refuses writes, and never waits. It sees a closed connection at once, and a silent one after the
  // timeout.
  if ('min-replicas' in options) {
    const minReplicas = Number(options['min-replicas']);
    const afterMs = alive.length < minReplicas ? 0 : electionTimeoutMs;
    return heard.length < minReplicas ? { why: 'too few followers', afterMs } : null;
  }

  const needed = copiesRequired(sync, members.length);
  const hasNamedFollower = needed.node === null || needed.node === node || reached.includes(needed.node);
  if (reached.length >= needed.count && hasNamedFollower) return null;
  return {
    why: sync.kind === 'majority' ? 'no majority' : 'synchronous follower missing',
    ...(onSyncLost === 'degrade' && { forMs: syncTimeoutMs }),
  };
}
