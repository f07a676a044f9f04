/**
 * Adds what a running single-leader cluster knows (`replab lost`) to the verdict of `lost-writes`, because reads cannot
 * show each loss:
 *
 *     write x=1   (a failover loses it)   write x=2   read x → 2
 *
 * The reads are in order, but the cluster's logs show that 1 was lost, so the claim is violated. If neither the cluster
 * nor logs in the history can rule out such a loss, the verdict is `unknown`.
 */
import type { History, WriteOutcomes } from '../../history/operation.ts';
import { unknown, type Checker, type Finding } from '../checker.ts';
import { lostWrites } from './lost-writes.ts';
import type { Promised } from '../promises/promise.ts';
import type { Subject } from '../subject.ts';
import { describeOperation } from '../words.ts';

type Violation = Extract<Finding, { verdict: 'violated' }>;

/** The events of a cluster after which a node may lack a write that a read has already seen. */
export const upheavals: ReadonlySet<string> = new Set(['promoted', 'started', 'wiped', 'disk-restored']);

/** False only if the history records the events of its cluster, and none of them can lose a write. */
function mayHaveUpheaval({ happened }: History): boolean {
  return happened?.some(({ name }) => upheavals.has(name)) ?? true;
}

/** Returns the same checkers, but `lost-writes` also uses `outcomes`: the losses that the running cluster knows of. */
export function addWriteOutcomes<One extends Checker>(
  checkers: readonly One[],
  history: History,
  outcomes: WriteOutcomes | undefined,
): readonly One[] {
  const check: Checker['check'] = (subject, outOfTime) =>
    joinOutcomes(lostWrites.check(subject, outOfTime), subject, history, outcomes);
  return checkers.map((checker) => (checker.name === lostWrites.name ? { ...checker, check } : checker));
}

/**
 * Turns the promise of `lost-writes` into `allowed` if the cluster has lost writes, but no event during the load can
 * have caused that. The loss then came after the load, and a cluster's promises to a load end with it.
 */
export function excuseLaterLoss(
  { name }: Checker,
  promise: Promised | null,
  history: History,
  outcomes: WriteOutcomes | undefined,
): Promised | null {
  const isLater = name === lostWrites.name && (outcomes?.lost.length ?? 0) > 0 && !mayHaveUpheaval(history);
  return isLater && promise !== null
    ? { state: 'allowed', why: 'the cluster lost writes after the load had ended' }
    : promise;
}

function joinOutcomes(
  finding: Finding,
  subject: Subject,
  history: History,
  outcomes: WriteOutcomes | undefined,
): Finding {
  const withFigures = (other: Finding, counts = {}): Finding =>
    finding.figures === undefined ? other : { ...other, figures: { ...finding.figures, ...counts } };
  if (outcomes === undefined)
    return finding.verdict === 'valid' && mayHideLoss(finding, subject, history)
      ? withFigures(unknown(subject.mayLoseSiblings ? mayBeReplaced : needsCluster))
      : finding;

  const lostLines = new Set(outcomes.lost);
  const gone = subject.operations.filter(({ line }) => lostLines.has(line));
  if (gone.length > 0) {
    const why = `${describeOperation(gone[0]!)} was acknowledged, and the cluster has gone on without it`;
    const witness = { anomaly: 'lost write', why: [why], operations: [gone[0]!] };
    const violation: Violation = finding.verdict === 'violated' ? finding : { verdict: 'violated', witness };
    const lost = [...new Set([...gone, ...(violation.lost ?? [])])].toSorted((a, b) => a.end - b.end);
    return withFigures({ ...violation, lost }, { lost: lost.length });
  }

  // The cluster knows of no loss.
  if (finding.verdict === 'violated') return mayBeStale(finding, subject) ? unknown(readElsewhere) : finding;
  if (finding.verdict === 'unknown') return finding;
  if (outcomes.doubt !== null) return withFigures(unknown(outcomes.doubt));

  const undecidedLines = new Set(outcomes.undecided);
  const undecided = subject.operations.filter(({ line }) => undecidedLines.has(line)).length;
  const reason = `the leader may lack ${undecided} of the acknowledged writes (\`replab lost\` lists them as undecided)`;
  return undecided > 0 ? withFigures(unknown(reason), { undecided }) : finding;
}

const needsCluster =
  'a new leader may lack writes, and the reads cannot show each such loss; check the history while its cluster is up';
const mayBeReplaced =
  'the cluster may have lost writes, and the reads cannot show the loss of one that was replaced later; the workload `set` shows each loss';
const readElsewhere =
  'the last read lacks a write, but it may only be stale, because another node took the write; `replab lost` compares with the leader';

/** Whether the cluster may have lost a write, and the history has neither logs nor reads that would show it. */
function mayHideLoss({ figures }: Finding, { logs, marksFinal }: Subject, history: History): boolean {
  const { life: incarnation, siblings, dropsWrites } = history.header;
  const hasOneLeader = incarnation !== undefined && siblings !== true && dropsWrites !== true;
  const cannotShowLoss = logs.length === 0 && (!marksFinal || (figures?.['overwritten'] ?? 0) > 0);
  return hasOneLeader && cannotShowLoss && mayHaveUpheaval(history);
}

/** Whether the read that lacks a write may only be stale. Outside a load, a user reads at any node and at any time. */
function mayBeStale({ lost, witness }: Violation, { logs, marksFinal }: Subject): boolean {
  const read = witness.operations.findLast(({ f }) => f === 'read');
  return !marksFinal && logs.length === 0 && lost?.every(({ node }) => node !== read?.node) === true;
}
