import type { ClusterKind } from '../../cluster/servers/kind.ts';
import { formatDuration } from '../../lib/duration.ts';
import type { NodeView, Snapshot } from '../../model/snapshot.ts';

/** The role of a node that works normally, or else its problem. */
export interface ShownState {
  readonly text: string;
  readonly paint: 'good' | 'caution' | 'bad' | null;
  /** The glyph that screens put before the text. */
  readonly sign: 'down' | 'paused' | 'busy' | 'unknown' | 'leader' | 'replica';
  /** It still has the role of a leader, because it does not know yet that another node has taken over. */
  readonly isReplaced?: true;
}

export function judgeState(
  node: NodeView,
  shard: Snapshot,
  { engine, descriptor: { leaderPer } }: ClusterKind,
  formatMs: (ms: number) => string = formatDuration,
): ShownState {
  const { id, state, role, stopped, troubles, busyMs } = node;
  if (state === 'killed' || state === 'stopped') return { text: state, paint: 'bad', sign: 'down' };
  if (state !== 'running')
    return { text: state, paint: 'caution', sign: state === 'starting' ? 'busy' : state };
  if (stopped !== null) return { text: 'halted', paint: 'bad', sign: 'down' };
  if (node.probeError != null && node.isSilent !== true)
    return { text: 'error', paint: 'caution', sign: 'unknown' };
  if (role === null) return { text: `silent ${formatMs(busyMs)}`, paint: 'caution', sign: 'unknown' };
  const { writers } = shard.health.shards[0]!;
  if (leaderPer === null ? engine.printsStatus && role === 'leader' : writers.includes(id))
    return { text: role, paint: 'good', sign: 'leader' };
  if (leaderPer === 'shard' && shard.nodes.some((one) => writers.includes(one.id) && one.role === role))
    return { text: role, paint: 'bad', sign: 'leader', isReplaced: true };
  const [trouble] = troubles ?? [];
  return trouble === undefined
    ? { text: role, paint: null, sign: 'replica' }
    : { text: trouble, paint: 'caution', sign: 'busy' };
}
