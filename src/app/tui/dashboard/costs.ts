/** What the lag costs now: stale reads, the writes that a failure would lose, and data that nobody can compare. */
import { describeBytes } from '../../../lib/size.ts';
import { count } from '../../../lib/text.ts';
import {
  freshComparisonMs,
  listSilent,
  measureComparisonAge,
  type NodeView,
} from '../../../model/snapshot.ts';
import type { Line, Span } from '../line.ts';
import { ordinaryLagMs } from '../ordinary-lag.ts';
import type { Scene } from '../scene.ts';
import { writesPerSecond } from '../write-history.ts';
import { findSilentLeader, formatLagTime, lagUnitOf, measureLag, sketchOf } from './lag.ts';
import { describeLastEqual, measureEqualAge } from './node-cells.ts';

/** The reads of a load that has ended are no news after this time. */
const readsLastMs = 5000;

export function listCosts(scene: Scene): readonly Line[] {
  const costs: readonly (readonly [label: string, facts: readonly Span[]])[] = [
    ['reads', describeReads(scene)],
    ['failover', describeFailover(scene)],
    ['at risk', describeSoleCopies(scene)],
    ['conflicts', describeConflicts(scene)],
    ['repairs', describeRepairs(scene)],
    ['data', describeComparison(scene)],
  ];
  const lines: Line[] = [];
  for (const [label, facts] of costs) {
    const joined = facts.flatMap((fact): Line => [['dim', ` ${scene.glyphs.dot} `], fact]).slice(1);
    if (facts.length > 0) lines.push([['dim', ` ${label.padEnd(10)}`], ...joined]);
  }
  return lines;
}

/** Only replab's own clients record their reads. For other clients, the lag says how old an answer can be. */
function describeReads(scene: Scene): readonly Span[] {
  const { observed, glyphs, snapshot, nowMs } = scene;
  const [worst] = snapshot.nodes
    .filter(({ behind }) => (behind ?? 0) > 0)
    .map((node) => ({ id: node.id, ...measureLag(node, scene) }))
    .toSorted((a, b) => b.ms - a.ms);
  const reads = observed?.now.loadReads;
  if (reads !== undefined && nowMs - reads.lastMs < readsLastMs) {
    const { stale, siblings, total } = reads;
    // Followers of a healthy cluster give some stale reads too, and that is no warning.
    const isFaulty = snapshot.faults.length > 0 || (worst?.ms ?? 0) >= ordinaryLagMs;
    const text =
      stale === 0
        ? `none of the last ${total} was found stale`
        : `at least ${stale} of the last ${total} ${stale === 1 ? 'was' : 'were'} stale`;
    const found: Span = stale > 0 && isFaulty ? ['caution', `! ${text}`] : text;
    return siblings === 0 ? [found] : [found, `${glyphs.conflict} ${siblings} showed a conflict`];
  }
  const unchecked: Span = ['dim', 'none to check: that needs `load register`'];
  if (worst === undefined || worst.ms < ordinaryLagMs) return [unchecked];
  return [['caution', `at ${worst.id} they can be ${formatLagTime(worst)} old`]];
}

/** Names the best and the worst successor. The leader has gone on since its probe, so each number is a lower bound. */
function describeFailover(scene: Scene): readonly Span[] {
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

/** With several leaders: the node that has the most changes of which no other node has a copy. */
function describeSoleCopies(scene: Scene): readonly Span[] {
  if (scene.kind.descriptor.leaderPer !== 'region') return [];
  const [silent] = listSilent(scene.snapshot);
  if (silent !== undefined) return [['dim', `not known until ${silent.id} answers`]];
  const holders = scene.snapshot.nodes.map((node) => ({ node, have: sketchOf(node, scene)?.have ?? {} }));
  const sole = new Map<NodeView, number>();
  for (const origin of Object.keys(scene.history.writes.at(-1)!.ends)) {
    const [first, second] = holders.toSorted((a, b) => (b.have[origin] ?? 0) - (a.have[origin] ?? 0));
    const lead = first!.have[origin]! - (second?.have[origin] ?? 0);
    sole.set(first!.node, (sole.get(first!.node) ?? 0) + lead);
  }
  const [node, changes = 0] = [...sole].toSorted((a, b) => b[1] - a[1])[0] ?? [];
  if (node === undefined) return [];
  if (changes === 0) return ['only writes in flight'];
  return [`~${formatCount(changes, scene)} that ${node.id} has, and no other running node`];
}

function describeConflicts(scene: Scene): readonly Span[] {
  const counts = scene.snapshot.nodes.flatMap((node) => {
    const conflicts = sketchOf(node, scene)?.conflicts ?? 0;
    return conflicts === 0 ? [] : `${conflicts} at ${node.id}`;
  });
  return counts.length === 0 ? [] : [`${scene.glyphs.conflict} ${counts.join(', ')}`];
}

function describeRepairs(scene: Scene): readonly Span[] {
  const sketches = scene.snapshot.nodes.flatMap((node) => sketchOf(node, scene) ?? []);
  if (sketches.every(({ repairs }) => repairs === undefined)) return [];
  const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);
  const hints = sum(sketches.flatMap((one) => Object.values(one.hints ?? {})));
  const repairs = sum(sketches.map((one) => one.repairs?.received ?? 0));
  return [`${repairs} by reads and anti-entropy`, `${count(hints, 'hint')} held`];
}

/** Empty where the nodes are compared under writes too, because their rows have the results. */
function describeComparison(scene: Scene): readonly Span[] {
  const { snapshot, history, nowMs } = scene;
  const comparedMs = measureComparisonAge(snapshot);
  if (writesPerSecond(history.writes, nowMs) === 0 || comparedMs < freshComparisonMs) return [];
  if (snapshot.nodes.every(({ pid }) => pid === null))
    return ['attached servers are compared only by `diff`'];

  const reason = 'not compared while writes go on';
  if (['diverged', 'forked'].includes(snapshot.divergence.state)) return [reason];
  const ageMs = Math.min(measureEqualAge(scene), comparedMs);
  // Nodes can be equal between two writes.
  if (ageMs < freshComparisonMs) return ['equal a moment ago'];
  return ageMs === Infinity ? [reason] : [reason, describeLastEqual(ageMs)];
}

function formatCount(amount: number, scene: Scene): string {
  const unit = lagUnitOf(scene)!;
  return unit === 'byte' ? describeBytes(amount) : count(amount, unit);
}
