import type { WriteObstacle, WriteSituation } from '../../status/mode-page.ts';
import { copiesRequired } from '../ack-rule.ts';
import { readSettings } from '../settings.ts';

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
  // A server with this option never waits. It sees a closed connection at once, and a silent one after the timeout.
  if ('min-replicas' in options) {
    const minReplicas = Number(options['min-replicas']);
    const afterMs = alive.length < minReplicas ? 0 : electionTimeoutMs;
    return heard.length < minReplicas ? { why: 'too few followers', afterMs } : null;
  }
  const needed = copiesRequired(sync, members.length);
  if (reached.length >= needed.count && [null, node, ...reached].includes(needed.node)) return null;
  return {
    why: sync.kind === 'majority' ? 'no majority' : 'synchronous follower missing',
    ...(onSyncLost === 'degrade' && { forMs: syncTimeoutMs }),
  };
}
