import type { RecordedHistory, Recording } from '../../cluster/recording/recording.ts';
import type { ModePage } from '../../replication/status/mode-page.ts';
import type { CheckedClaim, CheckReport } from '../../verify/checkers/check-report.ts';
import type { Operation } from '../../verify/history/operation.ts';
import { manualHistory } from '../../cluster/state/state-dir.ts';
import { someOf } from '../../lib/text.ts';
import { deadline } from '../../verify/checkers/checker.ts';
import { findStaleReads, type StaleRead } from '../../verify/checkers/staleness/stale-reads.ts';
import { findStaleReadsOfLoadKeys } from './typed-after-load.ts';
import { findConflictParts, type ConflictPart } from './conflicts.ts';
import { removeForeignKeys } from './foreign-keys.ts';
import { findIncarnationOf, findWriteLosses, type WriteLosses } from './write-losses.ts';
import type { Witnessed } from './contradictions.ts';

/** Checks a history as `replab check` does. A string is the reason why it cannot be checked. */
export type CheckRecorded = (history: RecordedHistory) => Promise<CheckReport | string>;

/** The findings about one history. Operations are named by the line of their invocation. */
export interface JudgedHistory extends WriteLosses {
  readonly claims: readonly CheckedClaim[];
  /** Null: stale reads have no meaning for this history, or there was no time to find them. */
  readonly stale: ReadonlyMap<number, StaleRead> | null;
  readonly conflicts: ReadonlyMap<number, ConflictPart>;
  readonly byLine: ReadonlyMap<number, Operation>;
  /** True if all its keys were checked. */
  readonly isWhole: boolean;
  readonly notes: readonly string[];
  /** The contradictions, if they come from a verdict and not from `claims`. */
  readonly given?: readonly Witnessed[];
}

/** Without final reads or logs, the checkers of these claims would take a stale read for the final state. */
const aboutTheEnd = new Set(['lost-writes', 'convergence']);
const staleBudgetMs = 10_000;

/** A history that already has its verdict gets no other finding, which could contradict that. */
export function adoptVerdict({ history }: RecordedHistory, given: readonly Witnessed[]): JudgedHistory {
  const byLine = new Map(history.operations.map((one) => [one.line, one]));
  const nothing = {
    losses: new Map(),
    doubtful: new Set<number>(),
    conflicts: new Map(),
    claims: [],
    notes: [],
  };
  return { ...nothing, knowsAllLosses: false, stale: null, isWhole: false, byLine, given };
}

export async function judgeRecorded(
  recorded: RecordedHistory,
  { events, snapshots, histories }: Pick<Recording, 'events' | 'snapshots' | 'histories'>,
  mode: ModePage,
  check: CheckRecorded,
): Promise<JudgedHistory> {
  const { name, history } = recorded;
  const { own, keys } = removeForeignKeys(recorded, histories);
  const report = await check(own);
  const isChecked = typeof report !== 'string';
  const hasEnd = (history.logs ?? []).length > 0 || history.operations.some(({ final }) => final);
  const claims = isChecked ? report.claims.filter((claim) => hasEnd || !aboutTheEnd.has(claim.name)) : [];
  const isWhole = isChecked && keys.length === 0;
  const incarnation = findIncarnationOf(recorded, { events, snapshots });
  const found = findWriteLosses(recorded, incarnation, mode, { claims, isWhole });
  const losses = new Map(found.losses);
  // Nodes report only a few conflicts a second, so the losses of a load come from its check alone.
  const conflicts = findConflictParts(incarnation.events, name === manualHistory ? history.operations : []);
  const byLine = new Map(history.operations.map((one) => [one.line, one]));
  for (const [line, { isDiscarded }] of conflicts)
    if (isDiscarded) losses.set(line, 'discarded in a conflict');
  const outOfTime = deadline(() => performance.now(), staleBudgetMs);
  // Without foreign keys, the history is read again, and has other objects for the same operations.
  const operations = own.history.operations.map(({ line }) => byLine.get(line)!);
  const stale = isChecked
    ? findStaleReads({ ...own.history, operations }, ({ line }) => losses.has(line), outOfTime)
    : null;
  const ofLoadKeys =
    name === manualHistory ? findStaleReadsOfLoadKeys(recorded, histories, keys, outOfTime) : [];
  const isUnfinished =
    name !== manualHistory && !events.some((one) => one.name === 'load-stopped' && one.fields.id === name);
  return {
    ...found,
    claims,
    losses,
    conflicts,
    byLine,
    stale:
      stale === null && ofLoadKeys.length === 0
        ? null
        : new Map([...(stale ?? []), ...ofLoadKeys].map((one) => [one.read.line, one])),
    isWhole,
    notes: [
      ...(isChecked ? [] : [`The history ${name} is not checked: ${report}`]),
      ...(keys.length === 0
        ? []
        : [`The history ${name} is not checked for ${someOf(keys)}, which other clients have written too.`]),
      ...(isUnfinished ? [`Load ${name} has not ended, so its open operations count as unknown.`] : []),
    ],
  };
}
