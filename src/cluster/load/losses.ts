/**
 * Counts the acknowledged writes that a load has lost. Final reads cannot show each loss:
 *
 *     write x=1   (a failover loses it)   write x=2   final read x → 2
 *
 * The logs at the end of the history show this one, or else the running cluster does (`replab lost`). Without either, the
 * first write is *unchecked*, and the count is null and not 0.
 */
import { listNotes, type Snapshot } from '../../model/snapshot.ts';
import type { Finding } from '../../verify/checkers/checker.ts';
import { logPositionsOf } from '../../verify/checkers/losses/log-positions.ts';
import type { Subject } from '../../verify/checkers/subject.ts';
import type { Operation, WriteOutcomes } from '../../verify/history/operation.ts';
import type { LostOperations } from '../../verify/workloads/workload.ts';

interface LossCounts {
  /** Acknowledged writes that are gone. If others are undecided or unchecked, it is a lower bound, and null in place of 0. */
  readonly lostWrites: number | null;
  /** Acknowledged writes about which the logs cannot tell, as when only a node that did not answer can have them. */
  readonly undecidedWrites: number | null;
  /** Acknowledged writes that were overwritten, so that only a log could show their loss, and no log was read. */
  readonly uncheckedWrites: number | null;
}

export interface Losses extends LossCounts {
  /** Acknowledged edits, each a read and a write of one value, whose change is gone. `lostWrites` does not include them. */
  readonly lostEdits: number | null;
  /** The lines of the writes and edits that are known to be lost. */
  readonly lostLines: ReadonlySet<number>;
}

/** For a workload that finds its losses in the final reads. Undefined: those reads are not complete. */
export function countLossesInFinalReads(lost: LostOperations | undefined): Losses {
  return {
    lostWrites: lost?.writes.length ?? null,
    undecidedWrites: null,
    uncheckedWrites: null,
    lostEdits: lost?.edits?.length ?? null,
    lostLines: new Set([...(lost?.writes ?? []), ...(lost?.edits ?? [])].map(({ line }) => line)),
  };
}

/** `finding`: that of the claim `lost-writes`; null if the workload does not have it. */
export function countLossesByChecker(
  subject: Subject,
  finding: Finding | null,
  outcomes: WriteOutcomes | undefined,
): Losses {
  const lost = finding === null ? listLostByLogs(subject) : listLostByFinding(finding);
  const lostLines = new Set([...lost.map(({ line }) => line), ...(outcomes?.lost ?? [])]);
  return { ...countLosses(subject, finding, outcomes), lostEdits: null, lostLines };
}

function listLostByFinding(finding: Finding | null): readonly Operation[] {
  return finding?.verdict === 'violated' ? (finding.lost ?? []) : [];
}

function listLostByLogs(subject: Subject): readonly Operation[] {
  const positions = logPositionsOf(subject);
  return subject.operations.filter(
    (write) =>
      write.outcome === 'ok' &&
      subject.steps[write.id]!.some(({ kind }) => kind !== 'read') &&
      positions?.survivalOf(write) === 'lost',
  );
}

function countLosses(
  subject: Subject,
  finding: Finding | null,
  outcomes: WriteOutcomes | undefined,
): LossCounts {
  const counts = finding === null ? countByLogs(subject) : countByFinding(finding);
  const isExact = counts.lostWrites !== null && counts.uncheckedWrites === null;
  const hasWrites = subject.operations.some(({ f, outcome }) => f !== 'read' && outcome === 'ok');
  if (isExact || !hasWrites || outcomes === undefined || outcomes.doubt !== null) return counts;

  const lost = new Set([...outcomes.lost, ...listLostByFinding(finding).map(({ line }) => line)]);
  const undecided = outcomes.undecided.filter((line) => !lost.has(line)).length;
  const isKnown = lost.size > 0 || undecided === 0;
  return { lostWrites: isKnown ? lost.size : null, undecidedWrites: undecided, uncheckedWrites: null };
}

/** How much the lower bound of lost writes in `status` has grown. Two notes can count the same write, so they are not added. */
export function countClusterLosses(before: Snapshot, after: Snapshot): number | null {
  const readBound = (snapshot: Snapshot): number =>
    Math.max(0, ...listNotes(snapshot).map(({ lostAtLeast = 0 }) => lostAtLeast));
  const growth = readBound(after) - readBound(before);
  return growth > 0 ? growth : null;
}

function countByFinding({ verdict, figures }: Finding): LossCounts {
  const { lost = null, neverRead, undecided = null, overwritten = null } = figures ?? {};
  // `neverRead` counts writes about which neither a read nor a log says anything.
  const isKnown = neverRead === 0 && (lost !== 0 || (verdict !== 'unknown' && overwritten === null));
  return { lostWrites: isKnown ? lost : null, undecidedWrites: undecided, uncheckedWrites: overwritten };
}

/** The reads of a counter do not show single writes, so only their positions can tell. */
function countByLogs(subject: Subject): LossCounts {
  const counts = logPositionsOf(subject)?.counts;
  if (counts === undefined) return { lostWrites: null, undecidedWrites: null, uncheckedWrites: null };
  const { kept, lost, undecided } = counts;
  const isKnown = lost > 0 || (undecided === 0 && kept > 0);
  return { lostWrites: isKnown ? lost : null, undecidedWrites: undecided, uncheckedWrites: null };
}
