/**
 * Lets the rules of a sweep read the trace of a store in which no trap has fired. With `--with`, a run has a trace for
 * each store. They come from two proxies and have no common order, so the rules read each alone, and they need a trap in
 * it. So the first commit that differs from the clean run *stands in* for the trap:
 *
 *     clean run    INCR a;         SET b
 *     this run     INCR a; INCR a; SET b    as if the reply to the first INCR was lost
 *     this run                     SET b    as if the request INCR was lost
 */
import type { Commit, TrapEffect } from '../../../../model/commit.ts';
import type { Dataset } from '../../../../model/dataset.ts';
import { nameCommitValues } from '../../../../statements/commit-values.ts';
import { findNewIds } from '../datasets/sequences.ts';
import {
  countUses,
  listPositions,
  locateTrap,
  nameCommitGroup,
  type TracedRun,
  type TrapSite,
} from './traced-run.ts';

export interface StandIn {
  readonly site: TrapSite;
  readonly effect: TrapEffect;
}

/** Inserts the stand-in trap into a copy of the run. Null if no commit differs, or if a clean run has no commits. */
export function locateStandIn(run: TracedRun, clean: readonly [TracedRun, TracedRun]): StandIn | null {
  if (clean.some(({ commits }) => commits.length === 0)) return null;
  const positions = listPositions(run, 'commit');
  const cleanCommits = clean[1].commits;

  // Find the first difference after the real trap.
  const identify = (commit?: Commit): string =>
    commit ? nameCommitGroup(commit) + nameCommitValues(commit) : '';
  let index = positions.filter(({ at }) => at < (run.stepsBeforeTrap ?? 0)).length;
  while (index < positions.length && identify(run.commits[index]) === identify(cleanCommits[index]))
    index += 1;
  const found = run.commits[index];
  const expected = cleanCommits[index];
  if (found === undefined && expected === undefined) return null;

  const countExtraUses = (commit: Commit): number =>
    countUses({ run, at: 0, commit }) - countUses({ run: clean[1], at: 0, commit });
  const isLikeFound = (commit?: Commit): boolean =>
    !!found && !!commit && nameCommitGroup(commit) === nameCommitGroup(found);

  // The run repeats a statement: put the trap after the earlier attempt.
  const attempt = positions.slice(0, index).findLast(({ commit }) => isLikeFound(commit));
  if (attempt !== undefined && !isLikeFound(expected) && countExtraUses(found!) > 0) {
    const trapped = insertTrap(run, attempt.at + 1, attempt.commit);
    return { site: locateTrap(trapped, clean, true)!, effect: 'lose-reply' };
  }

  // The run skips, changes or adds a commit: put the trap after the last commit that is as usual.
  const isSkipped = expected !== undefined && countExtraUses(expected) < 0;
  const commit = isLikeFound(expected) && !isSkipped ? found! : (expected ?? cleanCommits.at(-1)!);
  const trapped = insertTrap(run, (positions[index - 1]?.at ?? -1) + 1, commit);
  return { site: locateTrap(trapped, clean, false)!, effect: isSkipped ? 'lose-request' : 'lose-reply' };
}

/** A copy of the run with a trap as its step `at`. All later indexes of steps move by one. */
function insertTrap(run: TracedRun, at: number, commit: Commit): TracedRun {
  const shift = (steps: number): number => steps + Number(steps >= at);
  return {
    ...run,
    steps: run.steps
      .map((step) =>
        'commit' in step && step.releasedAt !== undefined
          ? { ...step, releasedAt: shift(step.releasedAt) }
          : step,
      )
      .toSpliced(at, 0, { type: 'trap', commit }),
    snapshots: run.snapshots.map((snapshot) => ({ ...snapshot, at: shift(snapshot.at) })),
  };
}

/**
 * Adds to the snapshots of `run` the ids that the other store has given out, as `reads` of that store show them. A
 * rollback there skips an id, and so turns a key such as `order:7` here into `order:8`.
 */
export function addOtherIds(run: TracedRun, otherStart: Dataset, reads: readonly Dataset[]): TracedRun {
  const otherIds = new Set(reads.flatMap((data) => [...findNewIds(otherStart, data, data).all]));
  return { ...run, snapshots: run.snapshots.map(({ at, data }) => ({ at, data: { ...data, otherIds } })) };
}
