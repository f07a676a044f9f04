/**
 * Detects, for a sweep, that concurrent requests delete their own rows in another order in each run:
 *
 *     clean run      INSERT a; DELETE a; INSERT b; DELETE b
 *     trapped run    INSERT a; INSERT b; DELETE a; DELETE b
 *
 * A sweep compares the data just before a delete (the *eraser*). Here they differ without a bug, and they could as well
 * be equal in spite of one. So such a run is judged by its commits alone (`hasSameWrites`).
 */
import { nameCommitValues } from '../../../../statements/commit-values.ts';
import type { Commit } from '../../../../model/commit.ts';
import { beginsWith } from '../../../../statements/effects.ts';
import { WrittenTables } from '../../../../statements/written-tables.ts';
import {
  findExactRetry,
  findUseSurplus,
  haveSameItems,
  isNarrowEraser,
  listPositions,
  onlyErases,
  type RunPosition,
  type TrapSite,
} from './traced-run.ts';

/** Whether writes and the commits of `eraser` overtake each other. Never so for a statement that empties a whole table. */
export function isEraserConcurrent(site: TrapSite, eraser: Commit): boolean {
  if (!isNarrowEraser(eraser)) return false;

  const clean = site.clean.map(listCommitsOnTables);
  const trapped = listCommitsOnTables(site.trapped);
  if ([trapped, ...clean].some((commits) => isOvertakenWhileHeld(commits, eraser))) return true;
  if (differInPhases(clean, eraser)) return true;

  // The trapped run can be compared with a clean run only if both have the same commits, so a retry must be left out.
  const retry = findUseSurplus(site) > 0 ? findExactRetry(site) : undefined;
  if (retry === undefined) return differInPhases([trapped, clean[0]!], eraser);

  // Either of the two attempts may be the one that a delete has overtaken. The first is the step before the trap.
  return [site.trapped.at - 1, retry.at].some((attemptAt) => {
    const withoutAttempt = trapped.filter(({ at }) => at !== attemptAt);
    return differInPhases([withoutAttempt, clean[0]!], eraser);
  });
}

/** Whether `eraser` deletes a Redis key that may belong to another job in each run, as workers draw their ids in any order. */
export function maySwapKeys(site: TrapSite, eraser: Commit): boolean {
  return eraser.tables.length === 0 && !eraser.followsListing && isNarrowEraser(eraser) && maySwapIds(site);
}

/** Whether the program draws ids more than once, from counters or in scripts, and its writes have no fixed order. */
export function maySwapIds({ trapped, clean }: TrapSite): boolean {
  const [usual = [], ...others] = [...clean, trapped].map(({ run }) =>
    run.commits.filter((commit) => !onlyErases(commit)),
  );
  if (usual.filter(mayDrawId).length <= 1) return false;
  return others.some((commits) => commits.length >= usual.length && !isSubsequence(usual, commits));
}

function mayDrawId({ isOpaque, writes = [] }: Commit): boolean {
  return isOpaque ?? writes.some((write) => beginsWith(write, 'incr', 'incrby', 'hincrby'));
}

/** Whether `whole` has the statements of `part` in their order, perhaps with others between them. */
function isSubsequence(part: readonly Commit[], whole: readonly Commit[]): boolean {
  let matched = 0;
  for (const { pattern } of whole) if (pattern === part[matched]?.pattern) matched += 1;
  return matched === part.length;
}

/** Whether the trapped commit took effect with its original values: as often as in a clean run, or once more without harm. */
export function hasSameWrites(site: TrapSite): boolean {
  const { run, at, commit } = site.trapped;
  const surplus = findUseSurplus(site);
  if (surplus === 0)
    return listPositions(run, 'commit').some(
      (use) => use.at >= at - 1 && nameCommitValues(use.commit) === nameCommitValues(commit),
    );

  // A repeat is harmless if it empties whole tables, or only sets Redis keys, as SADD does. An UPDATE in SQL does not
  // count, because a trigger could make it act twice.
  const isIdempotent =
    (onlyErases(commit) && !isNarrowEraser(commit)) ||
    commit.writes?.every(({ kind, keys }) => kind === 'set' && keys !== undefined);
  return surplus === 1 && isIdempotent === true && findExactRetry(site) !== undefined;
}

/** The commits of the whole run on the tables of this one. */
function listCommitsOnTables({ run, commit }: RunPosition): readonly RunPosition[] {
  const tables = new WrittenTables([commit]);
  return listPositions(run, 'commit').filter((position) => tables.overlaps(position.commit));
}

/** Whether a write has committed after the eraser was sent, and before the eraser committed. */
function isOvertakenWhileHeld(commits: readonly RunPosition[], eraser: Commit): boolean {
  return commits.some(({ run, at, commit }, index) => {
    const previous = commits[index - 1];
    if (commit.pattern !== eraser.pattern || previous === undefined || onlyErases(previous.commit))
      return false;
    return !run.steps.slice(previous.at, at).some(({ type }) => type === 'sent');
  });
}

/** Whether two runs have the same commits, but not between the same commits of `eraser`. */
function differInPhases(runs: readonly (readonly RunPosition[])[], eraser: Commit): boolean {
  const [first, second] = runs.map((commits) =>
    Map.groupBy(numberPhases(commits, eraser), ({ commit }) => commit.pattern),
  );
  const patterns = new Set([...first!.keys(), ...second!.keys()]);
  const pairs = Array.from(patterns, (pattern) => [first!.get(pattern) ?? [], second!.get(pattern) ?? []]);
  if (pairs.some(([inFirst, inSecond]) => inFirst!.length !== inSecond!.length)) return false;

  return pairs.some((pair) => {
    // New ids and random values cannot tell which commit is which.
    const hasSameValues = haveSameItems(pair, ({ commit }) => nameCommitValues(commit));
    return !haveSameItems(
      pair,
      ({ commit, phase }) => `${phase} ${hasSameValues ? nameCommitValues(commit) : ''}`,
    );
  });
}

/** INSERT, DELETE, DELETE, INSERT are in the phases 0, 1, 1, 2. So deletes that overtake only each other stay in one phase. */
function numberPhases(
  commits: readonly RunPosition[],
  eraser: Commit,
): readonly { readonly commit: Commit; readonly phase: number }[] {
  const isEraserAt = (index: number): boolean => commits[index]?.commit.pattern === eraser.pattern;
  let phase = 0;
  return commits.map(({ commit }, index) => {
    if (isEraserAt(index) !== isEraserAt(index - 1)) phase += 1;
    return { commit, phase };
  });
}
