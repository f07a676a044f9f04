/** The words for a node on the dashboard. Behind, forked and diverged each have their own word and sign. */
import { wholeUnits } from '../../../lib/duration.ts';
import { describeSilence, freshComparisonMs, type NodeView } from '../../../model/snapshot.ts';
import { ordinaryLagMs, type Comparison } from '../../../replication/status/observer.ts';
import { hasSteadyWrites } from '../history.ts';
import { safe, spanText, type Span } from '../../text/line.ts';
import { roundMissed, type MissedWrites } from '../missed-writes.ts';
import { roleOf } from '../node-words.ts';
import type { Scene } from '../scene.ts';
import { findLeader, formatAmount, formatLogPosition, lagUnitOf, measureLag, sketchOf } from './lag.ts';

/** A silent node keeps its last role, in brackets, unless another node has taken over. */
export function describeState(node: NodeView, scene: Scene): Span {
  const role = scene.history.seen.get(node.id)?.node.role ?? null;
  const isReplaced = role === 'leader' && findLeader(scene) !== undefined;
  if (node.isSilent !== true || role === null || isReplaced) return roleOf(node, scene);
  return ['caution', `${scene.glyphs.unknown} (${role})`];
}

/** The lag with its noun: `◄ 366 behind`, or `◄ ~211 missed` in a mode without a log. */
export function describeLag(node: NodeView, scene: Scene): string {
  const lag = formatLag(node, scene);
  if (lagUnitOf(scene) === undefined) return scene.history.missed.has(node.id) ? `${lag} missed` : lag;
  return lag === '' || measureLag(node, scene).amount === 0 ? lag : `${lag} behind`;
}

/** `0`, `◄ 366`, or `◄ 366+` for a lower bound. Empty for the leader, and if the lag in a log is not known. */
function formatLag(node: NodeView, scene: Scene): string {
  const { amount } = measureLag(node, scene);
  if (lagUnitOf(scene) === undefined) return formatMissed(scene.history.missed.get(node.id), scene);
  if (amount === null || node.id === findLeader(scene)) return '';
  if (amount === 0) return '0';
  const more = sketchOf(node, scene)!.lag?.isLowerBound === true ? '+' : '';
  return `${scene.glyphs.behind} ${formatAmount(amount, scene)}${more}`;
}

function formatMissed(missed: MissedWrites | undefined, { glyphs }: Scene): string {
  if (missed === undefined) return '-';
  const amount = roundMissed(missed);
  if (amount === null) return `${glyphs.behind} some`;
  return `${glyphs.behind} ${missed.estimate === null ? `${amount}+` : `~${amount}`}`;
}

/** The one thing to know about a node, for a cell of ten characters: `○ ◄ 366`, `✕ killed` or `≠ DIVERGED`. */
export function summarizeNode(node: NodeView, scene: Scene): Span {
  const mismatch = describeForkOrDivergence(node, scene);
  if (mismatch !== null) return ['bad', mismatch];
  const state = describeState(node, scene);
  const isLagging = measureLag(node, scene).ms >= ordinaryLagMs;
  // A state without a colour is that of a follower that works. With several leaders, the lag says more than the role.
  const showsLag = node.role !== null && (typeof state === 'string' || isLagging);
  if (!showsLag) return state;
  const text = `${spanText(state)[0]} ${formatLag(node, scene)}`;
  return isLagging ? ['caution', text] : text;
}

function describeForkOrDivergence(node: NodeView, scene: Scene): string | null {
  const { glyphs, snapshot } = scene;
  if (snapshot.health.shards[0]!.compared?.[node.id]?.result === 'diverged')
    return `${glyphs.differs} DIVERGED`;
  return sketchOf(node, scene)?.log?.isForked === true ? `${glyphs.forked} FORKED` : null;
}

/** The node knows of a new leader, and serves no reads until they have compared logs. It may have nothing to discard. */
export function isRewinding({ troubles }: NodeView): boolean {
  return troubles?.includes('rewinding') === true;
}

/** What is known about the data of a node, the most important first. There is always at least one fact. */
export function listDataFacts(node: NodeView, scene: Scene): readonly Span[] {
  const mismatch = describeForkOrDivergence(node, scene);
  const notes = node.role === null ? [describeAbsence(node, scene)] : listNotes(node, scene);
  const { lag, logEnd = 0, toDiscard = 0 } = sketchOf(node, scene) ?? {};
  const excess = toDiscard > 0 ? `, ${formatAmount(toDiscard, scene)} to discard` : '';
  if (mismatch !== null) return [['bad', mismatch + excess], ...notes];
  if (node.role === null) return notes;
  if (isRewinding(node)) return [['caution', 'waits to compare logs'], 'serves no reads', ...notes];
  if (node.id === findLeader(scene)) return [`log ends at ${formatLogPosition(logEnd, scene)}`, ...notes];
  if (lag?.isLowerBound === true) {
    const lack = lag.amount === 0 ? 'may lack writes' : `lacks at least ${formatAmount(lag.amount, scene)}`;
    return [['caution', lack], ...notes];
  }

  const compared = scene.snapshot.health.shards[0]!.compared?.[node.id];
  const ageMs = Math.min(ageComparison(compared, scene), measureEqualAge(scene));
  const at = compared?.at ?? null;
  // Without a position, "same" would hold only for an instant of a busy cluster.
  const isCurrent =
    at === null ? ageMs === 0 && !hasSteadyWrites(scene) : compared!.ageMs < freshComparisonMs;
  // If its lag is not known, a node may lack writes although it matches the other followers.
  const paint = lag !== null && measureLag(node, scene).ms < ordinaryLagMs ? 'good' : 'dim';
  // Among several leaders a node that lags matches only those on its side, and "same" would not say which these are.
  if (isCurrent && paint === 'dim' && scene.kind.descriptor.leaderPer === 'region')
    return [...notes, ['dim', 'lacks changes of others']];
  if (isCurrent) return [[paint, describeMatch(node, at, scene)], ...notes];
  return [...notes, ['dim', ageMs === Infinity ? 'not compared' : describeLastEqual(ageMs)]];
}

/** A comparison finds no divergence also at a node that lags, and "same" beside its lag would be a contradiction. */
function describeMatch(node: NodeView, at: number | null, scene: Scene): string {
  if (at !== null) return `matches up to ${formatLogPosition(at, scene)}`;
  const isBehind = (measureLag(node, scene).amount ?? 0) > 0 || scene.history.missed.has(node.id);
  return isBehind ? 'has not diverged' : '= same';
}

/** A growing age causes no new snapshot. A fresh comparison is renewed without one too, as long as nothing changes. */
function ageComparison(compared: Comparison | undefined, { snapshot, nowMs }: Scene): number {
  if (compared === undefined) return Infinity;
  return compared.ageMs < freshComparisonMs ? compared.ageMs : compared.ageMs + nowMs - snapshot.tMs;
}

/** How long ago the screen last saw equal data at all nodes; infinite if it never has. */
export function measureEqualAge({ history: { equalMs }, nowMs }: Scene): number {
  return equalMs === null ? Infinity : Math.max(0, nowMs - equalMs);
}

export function describeLastEqual(ageMs: number): string {
  return `last equal ${wholeUnits(Math.max(1000, ageMs))} ago`;
}

function describeAbsence(node: NodeView, { history, nowMs, ascii }: Scene): Span {
  if (node.state === 'running') return ['caution', safe(describeSilence(node), ascii)];
  const lastMs = history.seen.get(node.id)?.tMs;
  if (lastMs === undefined) return ['dim', ''];
  return ['dim', `last answered ${nowMs - lastMs < 1000 ? 'a moment' : wholeUnits(nowMs - lastMs)} ago`];
}

function listNotes(node: NodeView, scene: Scene): readonly Span[] {
  const { snapshot } = scene;
  const { notes: ofMode } = sketchOf(node, scene)!;
  const notes: Span[] = [];
  const { length: all } = snapshot.nodes;
  if (lagUnitOf(scene) === undefined && node.suspects?.length)
    notes.push(['caution', `reaches ${all - node.suspects.length} of ${all} nodes`]);
  for (const note of ofMode) {
    if (typeof note === 'string') notes.push(['dim', note]);
    // The lag has a column of its own.
    else if (note.kind !== 'lag') notes.push([note.paint, note.text]);
  }
  return notes;
}
