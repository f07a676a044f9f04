import type { Span } from '../line.ts';
import { ordinaryLagMs } from '../ordinary-lag.ts';
import type { Scene } from '../scene.ts';
import { findSilentLeader, formatCount, measureLag, sketchOf } from './lag.ts';

/** Names the best and the worst successor. The leader has gone on since its probe, so each number is a lower bound. */
export function describeFailover(scene: Scene): readonly Span[] {
  const { kind, snapshot } = scene;
  if (kind.descriptor.leaderPer !== 'shard') return [];
  const fixed = kind.descriptor.fields.picture.describeFailover?.(snapshot.options) ?? null;
  if (fixed !== null) return [fixed];
  const silent = findSilentLeader(scene);
  if (silent !== undefined) return [['dim', `not known until ${silent} answers`]];

  const { writers } = snapshot.health.shards[0]!;
  const heirs = snapshot.nodes
    .filter((node) => measureLag(node, scene).amount !== null && !writers.includes(node.id))
    .map((node) => ({ node, lacks: sketchOf(node, scene)?.unreceived ?? node.behind! }))
    .toSorted((a, b) => a.lacks - b.lacks);
  const [best, worst] = [heirs[0], heirs.at(-1)!];
  if (best === undefined) return [['caution', 'no follower could take over']];
  if (writers.length === 0)
    return [['caution', `${best.node.id} has the longest log, and may lack the leader's last writes`]];

  const describe = ({ node, lacks }: typeof best, verb: string): Span => {
    const text = `to ${node.id} ${verb}${lacks === 0 ? 'only writes in flight' : `~${formatCount(lacks, scene)}`}`;
    return measureLag(node, scene).ms < ordinaryLagMs || lacks === 0 ? text : ['caution', text];
  };
  const losses = [describe(best, 'would lose '), ...(worst.lacks > best.lacks ? [describe(worst, '')] : [])];
  const pending = snapshot.nodes.find(({ id }) => id === writers[0])?.pending ?? 0;
  return pending === 0 || worst.lacks === 0 ? losses : [...losses, ['dim', `${pending} not acknowledged`]];
}
