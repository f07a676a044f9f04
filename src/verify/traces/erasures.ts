import type { Commit } from '../../model/commit.ts';
import type { Dataset } from '../../model/dataset.ts';
import type { TraceStep } from '../../model/trace.ts';
import { beginsWith } from '../../statements/effects.ts';
import { WrittenTables } from '../../statements/written-tables.ts';
import { nameCommitGroup, type RunPosition } from './traced-run.ts';

/** A commit that may remove what a statement has written. */
export interface Erasure extends RunPosition {
  /** How often the statement has committed by then. */
  readonly uses: number;
  /** The index of the last of these steps. */
  readonly lastUseAt: number;
  /** The data just before the erasure, if a snapshot has seen them. */
  readonly before: Dataset | undefined;
}

/** The same erasure in a run with a trap and in the clean runs. */
export interface ErasureSite {
  readonly trapped: Erasure;
  readonly clean: readonly [Erasure, Erasure];
}

/** The erasures of the statement of `commit` after `at`. Those without a write between them count as one. */
export function listErasures({ run, at: from, commit: own }: RunPosition): readonly Erasure[] {
  const group = nameCommitGroup(own);
  const tables = new WrittenTables([own]);
  const erasures: Erasure[] = [];
  let [uses, lastUseAt, changedAt, isWritten] = [0, from, -1, true];
  for (const [at, step] of run.steps.entries()) {
    if (step.type !== 'commit' && step.type !== 'schema') continue;
    const { commit } = step;
    const isUse = nameCommitGroup(commit) === group;
    if (isUse) [uses, lastUseAt] = [uses + 1, at];
    const erases = !isUse && at > from && erasesFrom(step, tables);
    if (erases && isWritten) {
      // Another connection may have caused a later snapshot while the erasure ran.
      const before = run.snapshots.find(
        (snapshot) => snapshot.at > changedAt && snapshot.at <= Math.min(at, step.releasedAt ?? at),
      )?.data;
      erasures.push({ run, at, commit, uses, lastUseAt, before });
    }
    if (erases || (step.type === 'commit' && tables.overlaps(commit))) [changedAt, isWritten] = [at, !erases];
  }
  return erasures;
}

/** A function, or a script without keys, counts too: a needless comparison does no harm. */
export function erasesFrom(
  { type, commit }: Extract<TraceStep, { readonly commit: Commit }>,
  tables: WrittenTables,
): boolean {
  return (commit.writes ?? []).some((write) => {
    const { kind, keys } = write;
    if (kind !== 'erase' && (kind !== 'call' || keys !== undefined)) return false;
    return beginsWith(write, 'drop')
      ? tables.isDroppedBy(write)
      : type === 'commit' && tables.overlaps(commit, keys);
  });
}
