import { joinWithAnd, someOf } from '../../../lib/text.ts';
import type { Heir } from '../../../replication/status/mode-picture.ts';
import { ordinaryLagMs } from '../../../replication/status/observer.ts';
import type { Span } from '../../text/line.ts';
import type { Scene } from '../scene.ts';
import { findLeader, findSilentLeader, formatCount, measureLag } from './lag.ts';

/** Draws the mode's forecast of a failover: the heirs that have diverged, and then the best and the worst of the others. */
export function describeFailover(scene: Scene): readonly Span[] {
  const { kind, snapshot, wires } = scene;
  const { picture } = kind.descriptor.fields;
  if (picture.listFailoverCandidates === undefined) return [];
  const fixed = picture.describeFailover?.(snapshot.options) ?? null;
  if (fixed !== null) return [fixed];

  const heirs = picture.listFailoverCandidates({
    ...snapshot.health.shards[0]!,
    cluster: { ...snapshot },
    replicas: snapshot.nodes.filter(({ role }) => role !== null).map((node) => ({ ...node })),
    reaches: (a, b) => wires.cutBy(a, b).length === 0 && wires.cutBy(b, a).length === 0,
  });
  const silent = findSilentLeader(scene);
  const isLossKnown = findLeader(scene) === undefined && (heirs[0]?.loses ?? 0) > 0;
  if (silent !== undefined && !isLossKnown) return [['dim', `not known until ${silent} answers`]];
  if (heirs.length === 0) return [['caution', 'no follower could take over']];

  const diverged = heirs.filter(({ hasDiverged }) => hasDiverged).map(({ id }) => id);
  const losses = describeLosses(
    heirs.filter(({ hasDiverged }) => !hasDiverged),
    scene,
  );
  if (diverged.length === 0) return losses;
  const names = diverged.length > 4 ? someOf(diverged) : joinWithAnd(diverged);
  return [['bad', `${names} ${diverged.length === 1 ? 'has' : 'have'} diverged`], ...losses];
}

function describeLosses(heirs: readonly Heir[], scene: Scene): readonly Span[] {
  const [best] = heirs;
  const worst = heirs.at(-1);
  if (best === undefined || worst === undefined) return [];
  const { nodes } = scene.snapshot;
  const leader = nodes.find(({ id }) => id === findLeader(scene));

  const describe = ({ id, loses }: Heir, verb: string): Span => {
    if (leader === undefined && loses === 0) return ['caution', `to ${id} may lose the leader's last writes`];
    if (leader === undefined) return ['caution', `to ${id} ${verb}at least ${formatCount(loses, scene)}`];
    if (loses === 0) return `to ${id} ${verb}only writes in flight`;
    const text = `to ${id} ${verb}~${formatCount(loses, scene)}`;
    const node = nodes.find((one) => one.id === id)!;
    return measureLag(node, scene).ms < ordinaryLagMs ? text : ['caution', text];
  };
  if (best.hasAcknowledged) {
    const safe = 'would lose no acknowledged write';
    const risky = heirs.findLast(({ hasAcknowledged }) => !hasAcknowledged);
    return risky === undefined ? [safe] : [`to ${best.id} ${safe}`, describe(risky, '')];
  }
  const losses = [describe(best, 'would lose '), ...(worst.loses > best.loses ? [describe(worst, '')] : [])];
  const pending = leader?.pending ?? 0;
  return pending === 0 || worst.loses === 0 ? losses : [...losses, ['dim', `${pending} not acknowledged`]];
}
