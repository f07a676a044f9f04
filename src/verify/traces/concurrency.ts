/**
 * Concurrent requests that delete their own rows are at another point in each run. The data before such a delete then differ
 * without a bug, and may be equal in spite of one. Only the commits themselves can speak for such a run.
 */
import { nameCommitValues } from '../../statements/commit-values.ts';
import type { Commit } from '../../model/commit.ts';
import { beginsWith } from '../../statements/effects.ts';
import { WrittenTables } from '../../statements/written-tables.ts';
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

/** Whether writes and the commits of `eraser` overtake each other. */
export function isEraserConcurrent(site: TrapSite, eraser: Commit): boolean {
  if (!isNarrowEraser(eraser)) return false;
  const repeat = findUseSurplus(site) > 0 ? findExactRetry(site) : undefined;
  const clean = site.clean.map(listNeighbours);
  const own = listNeighbours(site.trapped);
  if ([own, ...clean].some((all) => isOvertakenWhileHeld(all, eraser))) return true;
  // Either of the two attempts may be the one that a delete has overtaken.
  const attempts = repeat === undefined ? [-1] : [site.trapped.at - 1, repeat.at];
  return (
    differInPhases(clean, eraser) ||
    attempts.some((left) => differInPhases([own.filter(({ at }) => at !== left), clean[0]!], eraser))
  );
}

/** Concurrent workers on Redis draw their ids in another order, so a key belongs to another job in each run. */
export function maySwapKeys(site: TrapSite, eraser: Commit): boolean {
  return eraser.tables.length === 0 && !eraser.followsListing && isNarrowEraser(eraser) && maySwapIds(site);
}

/** The program raises counters or runs scripts more than once, and its writes have no fixed order. */
export function maySwapIds({ trapped, clean }: TrapSite): boolean {
  const [usual, ...others] = [...clean, trapped].map(({ run }) =>
    run.commits.filter((one) => !onlyErases(one)),
  );
  const keepsOrder = (all: readonly Commit[]): boolean =>
    all.reduce((met, { pattern }) => met + Number(pattern === usual![met]?.pattern), 0) === usual!.length;
  return (
    usual!.filter(
      ({ isOpaque, writes }) =>
        isOpaque ?? writes?.some((write) => beginsWith(write, 'incr', 'incrby', 'hincrby')),
    ).length > 1 && others.some((all) => all.length >= usual!.length && !keepsOrder(all))
  );
}

/** The run has committed the statement as often as a clean run, and its retry has changed no value. */
export function hasSameWrites(site: TrapSite): boolean {
  const { run, at, commit } = site.trapped;
  const surplus = findUseSurplus(site);
  if (surplus === 0)
    return listPositions(run, 'commit').some(
      (one) => one.at >= at - 1 && nameCommitValues(one.commit) === nameCommitValues(commit),
    );
  // Redis counts a repeated SADD as a commit. In SQL, a trigger could make a repeated UPDATE act twice.
  const isIdempotent =
    (onlyErases(commit) && !isNarrowEraser(commit)) ||
    commit.writes?.every(({ kind, keys }) => kind === 'set' && keys !== undefined);
  return surplus === 1 && isIdempotent === true && findExactRetry(site) !== undefined;
}

/** The commits of the whole run on the tables of this one. */
function listNeighbours({ run, commit }: RunPosition): readonly RunPosition[] {
  const tables = new WrittenTables([commit]);
  return listPositions(run, 'commit').filter((one) => tables.overlaps(one.commit));
}

function isOvertakenWhileHeld(all: readonly RunPosition[], { pattern }: Commit): boolean {
  return all.some(
    ({ run, at, commit }, index) =>
      index > 0 &&
      !onlyErases(all[index - 1]!.commit) &&
      commit.pattern === pattern &&
      !run.steps.slice(all[index - 1]!.at, at).some(({ type }) => type === 'sent'),
  );
}

/** Two runs have the same commits, but not between the same commits of `eraser`. */
function differInPhases(runs: readonly (readonly RunPosition[])[], eraser: Commit): boolean {
  const [first, second] = runs.map((all) => {
    let phase = 0;
    // Deletes that overtake only each other stay in one phase.
    const erases = (at: number): boolean => all[at]?.commit.pattern === eraser.pattern;
    const phased = all.map(({ commit }, at) => ({
      commit,
      phase: (phase += Number(erases(at) !== erases(at - 1))),
    }));
    return Map.groupBy(phased, ({ commit }) => commit.pattern);
  });
  const pairs = [...new Set([...first!.keys(), ...second!.keys()])].map((pattern) =>
    [first!, second!].map((groups) => groups.get(pattern) ?? []),
  );
  return (
    pairs.every((pair) => haveSameItems(pair, () => '')) &&
    pairs.some((pair) => {
      // New ids and random values cannot tell which commit is which.
      const name = haveSameItems(pair, ({ commit }) => nameCommitValues(commit))
        ? nameCommitValues
        : () => '';
      return !haveSameItems(pair, ({ commit, phase }) => `${phase} ${name(commit)}`);
    })
  );
}
