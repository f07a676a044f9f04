/**
 * With `--with`, a run has a trace for each store, and only one of them has the trap. The traces come from two proxies and have
 * no common order, so the rules read each alone. In the trace without the trap, the first commit that differs from the clean run
 * stands in for it: a repeated commit looks like one whose reply was lost, and a skipped commit like a lost request.
 */
import type { Commit, TrapEffect } from '../../model/commit.ts';
import type { Dataset } from '../../model/dataset.ts';
import { nameCommitValues } from '../../statements/commit-values.ts';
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

/** Null if the run has the commits of the clean run, or if that has none. */
export function locateStandIn(run: TracedRun, clean: readonly [TracedRun, TracedRun]): StandIn | null {
  if (clean.some(({ commits }) => commits.length === 0)) return null;
  const [positions, expected] = [listPositions(run, 'commit'), clean[1].commits];
  const identify = (commit?: Commit): string =>
    commit ? nameCommitGroup(commit) + nameCommitValues(commit) : '';
  let index = positions.filter(({ at }) => at < (run.stepsBeforeTrap ?? 0)).length;
  while (index < positions.length && identify(run.commits[index]) === identify(expected[index])) index += 1;
  const [own, usual] = [run.commits[index], expected[index]];
  if (own === undefined && usual === undefined) return null;
  const countExtraUses = (commit: Commit): number =>
    countUses({ run, at: 0, commit }) - countUses({ run: clean[1], at: 0, commit });
  const isLikeOwn = (commit?: Commit): boolean =>
    !!own && !!commit && nameCommitGroup(commit) === nameCommitGroup(own);
  const attempt = positions.slice(0, index).findLast(({ commit }) => isLikeOwn(commit));
  if (attempt !== undefined && !isLikeOwn(usual) && countExtraUses(own!) > 0)
    return {
      site: locateTrap(insertTrap(run, attempt.at + 1, attempt.commit), clean, true)!,
      effect: 'lose-reply',
    };
  const isSkipped = usual !== undefined && countExtraUses(usual) < 0;
  const commit = isLikeOwn(usual) && !isSkipped ? own! : (usual ?? expected.at(-1)!);
  return {
    site: locateTrap(insertTrap(run, (positions[index - 1]?.at ?? -1) + 1, commit), clean, false)!,
    effect: isSkipped ? 'lose-request' : 'lose-reply',
  };
}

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

/** Tells the snapshots of `run` the new ids in `reads` of the other store, because a rollback there renames a key such as `order:7` here. */
export function addOtherIds(run: TracedRun, otherStart: Dataset, reads: readonly Dataset[]): TracedRun {
  const otherIds = new Set(reads.flatMap((data) => [...findNewIds(otherStart, data, data).all]));
  return { ...run, snapshots: run.snapshots.map(({ at, data }) => ({ at, data: { ...data, otherIds } })) };
}
