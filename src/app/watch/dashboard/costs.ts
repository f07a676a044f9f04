/** What the lag costs now: stale reads, the writes that a failure would lose, and data that nobody can compare. */
import { count } from '../../../lib/text.ts';
import { freshComparisonMs, measureComparisonAge } from '../../../model/snapshot.ts';
import { ordinaryLagMs } from '../../../replication/status/observer.ts';
import type { Line, Span } from '../../text/line.ts';
import type { Scene } from '../scene.ts';
import { writesPerSecond } from '../write-history.ts';
import { describeFailover } from './failover-cost.ts';
import { formatLagTime, measureLag, sketchOf } from './lag.ts';
import { describeConflicts, describeSoleCopies } from './multi-leader-costs.ts';
import { describeLastEqual, isRewinding, measureEqualAge } from './node-cells.ts';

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

/**
 * Only replab's own clients record their reads, and not every stale read can be proved. So unless one is found, the lag
 * says how old an answer can be.
 */
function describeReads(scene: Scene): readonly Span[] {
  const { observed, glyphs, snapshot, nowMs } = scene;
  const [lagging] = snapshot.nodes
    .filter((node) => node.role !== null && !isRewinding(node))
    .map((node) => ({ id: node.id, ...measureLag(node, scene) }))
    .filter(({ amount, ms }) => (amount ?? 0) > 0 && ms >= ordinaryLagMs)
    .toSorted((a, b) => b.ms - a.ms);
  const age: readonly Span[] =
    lagging === undefined ? [] : [['caution', `at ${lagging.id} they can be ${formatLagTime(lagging)} old`]];

  const reads = observed?.now.loadReads;
  if (reads === undefined || nowMs - reads.lastMs >= readsLastMs) {
    const reason =
      reads === undefined ? 'that needs `load register`' : 'no read of a load was answered lately';
    return lagging === undefined ? [['dim', `none to check: ${reason}`]] : age;
  }

  const { stale, siblings, total, canFindStale } = reads;
  const conflicts = siblings === 0 ? [] : [`${glyphs.conflict} ${siblings} showed a conflict`];
  if (stale === 0) {
    const text = canFindStale
      ? `none of the last ${total} was found stale`
      : `cannot tell if the last ${total} were stale`;
    return [...age, text, ...conflicts];
  }

  // Followers of a healthy cluster give some stale reads too, and that is no warning.
  const isFaulty = snapshot.faults.length > 0 || lagging !== undefined;
  const text = `at least ${stale} of the last ${total} ${stale === 1 ? 'was' : 'were'} stale`;
  return [isFaulty ? ['caution', `! ${text}`] : text, ...conflicts];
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
