/**
 * Finds the *erasures* in the trace of a run: the commits that may remove what a statement has written. A sweep has to
 * compare the data before them, because they would also remove a double write.
 *
 *     INSERT INTO t; TRUNCATE u; TRUNCATE t; DELETE FROM t
 *
 * This INSERT has one erasure, `TRUNCATE t`. The DELETE is no second one, because nothing has written to t in between.
 */
import type { Commit } from '../../../../model/commit.ts';
import type { Dataset } from '../../../../model/dataset.ts';
import type { TraceStep } from '../../../../model/trace.ts';
import { beginsWith } from '../../../../statements/effects.ts';
import { WrittenTables } from '../../../../statements/written-tables.ts';
import { nameCommitGroup, type RunPosition } from './traced-run.ts';

/** A commit that may remove what a statement has written. */
export interface Erasure extends RunPosition {
  /** How often the statement has committed by then. */
  readonly uses: number;
  /** The index of the step in which the statement last committed. */
  readonly lastUseAt: number;
  /** The data just before the erasure, if a snapshot has seen them. */
  readonly before: Dataset | undefined;
}

/** The same erasure in a run with a trap and in the clean runs. */
export interface ErasureSite {
  readonly trapped: Erasure;
  readonly clean: readonly [Erasure, Erasure];
}

/** The erasures after a position, of the tables or keys that its commit writes. */
export function listErasures({ run, at: from, commit: write }: RunPosition): readonly Erasure[] {
  const group = nameCommitGroup(write);
  const tables = new WrittenTables([write]);
  const erasures: Erasure[] = [];
  let uses = 0;
  let lastUseAt = from;
  let lastChangeAt = -1;
  let hasDataToErase = true;

  for (const [at, step] of run.steps.entries()) {
    if (step.type !== 'commit' && step.type !== 'schema') continue;
    const { commit } = step;
    const isUse = nameCommitGroup(commit) === group;
    if (isUse) {
      uses += 1;
      lastUseAt = at;
    }

    const erases = !isUse && at > from && erasesFrom(step, tables);
    if (erases && hasDataToErase) {
      // Snapshots were planned while the program ran, so one may have come at the wrong moment. It counts only if it
      // follows the last commit on these tables, and the erasure had not begun: another connection may have caused a
      // snapshot while the erasure ran.
      const begunAt = Math.min(at, step.releasedAt ?? at);
      const snapshot = run.snapshots.find((taken) => taken.at > lastChangeAt && taken.at <= begunAt);
      erasures.push({ run, at, commit, uses, lastUseAt, before: snapshot?.data });
    }

    if (erases || (step.type === 'commit' && tables.overlaps(commit))) {
      lastChangeAt = at;
      hasDataToErase = !erases;
    }
  }
  return erasures;
}

/**
 * Whether a step may erase from `tables`. A function, or a script without keys, counts too: a needless comparison does
 * no harm.
 */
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
