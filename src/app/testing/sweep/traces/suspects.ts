/**
 * Lists the statements, besides the trapped one, in which a run of a sweep differs from the two clean runs. A trap can
 * change more than its own commit:
 *
 *     clean runs     INSERT log; INSERT order;              SET state = 'ok'
 *     trapped run    INSERT log; INSERT order (reply lost); INSERT log; INSERT order (fails); SET state = 'failed'
 *
 * The retry has started over, so `INSERT log` is *miscounted*. It has then met its own order and taken another branch,
 * so the last write is a *deviation*. Each result is a `TrapSite`, so that the rules for the trapped commit apply to it
 * too.
 */
import { nameCommitValues } from '../../../../statements/commit-values.ts';
import type { Commit } from '../../../../model/commit.ts';
import { splitByTable, WrittenTables } from '../../../../statements/written-tables.ts';
import { cancelEqual } from '../datasets/items.ts';
import { listChangedUses, type Deviation } from './changed-uses.ts';
import type { RunFacts } from './compare-before.ts';
import { findHidingOfDeviation } from './overwrites.ts';
import { prepareSteadyValues } from './steady-values.ts';
import {
  findUseSurplus,
  isNarrowEraser,
  listPositions,
  nameCommitGroup,
  onlyErases,
  replaceCommit,
  tallySurplus,
  type RunPosition,
  type TrapSite,
} from './traced-run.ts';
import { ValueChanges } from './value-changes.ts';

/** The other writes that have committed more or less often than in the clean runs. */
export function listMiscounted(site: TrapSite, hasSucceeded: boolean): readonly TrapSite[] {
  return tallySurplus(site, nameCommitGroup)
    .filter(
      ({ commit, surplus }) =>
        (surplus > 0 || hasSucceeded) &&
        !onlyErases(commit) &&
        nameCommitGroup(commit) !== nameCommitGroup(site.clean[0].commit),
    )
    .map(({ commit }) => moveSite(site, commit));
}

/** The statements that the run has skipped, added, or sent with other values. */
export function listDeviations(site: TrapSite, facts: RunFacts): readonly Deviation[] {
  return [...listChangedWrites(site, facts), ...listChangedDeletes(site)];
}

/**
 * Whether a deviation must be judged by itself. The comparison for the trapped commit does not cover it if it has other
 * values, writes other tables, or may be hidden by a later write.
 */
export function needsOwnComparison(deviation: Deviation, site: TrapSite): boolean {
  const compared = new WrittenTables([site.trapped.commit]);
  return (
    deviation.change !== undefined ||
    splitByTable(deviation.trapped.commit).some((part) => !compared.overlaps(part)) ||
    isSetBack(deviation, site)
  );
}

/** Whether a later write may have hidden that the statement has committed more or less often. */
function isSetBack(deviation: Deviation, site: TrapSite): boolean {
  const { commit } = deviation.trapped;
  const surplus = findUseSurplus(deviation);
  if (surplus === 0 || commit.pattern === site.trapped.commit.pattern) return false;
  const later = findHidingOfDeviation(deviation.trapped, surplus);
  // If the trapped write was repeated or lost, another number of deletes only follows from that, and is judged with it.
  return later !== undefined && !(onlyErases(commit) && findUseSurplus(site) !== 0);
}

/** The statements that no clean run has, and the commits with other values than in the clean runs. */
function listChangedWrites(site: TrapSite, facts: RunFacts): readonly Deviation[] {
  const { run, at: trapAt } = site.trapped;
  const changes = new ValueChanges(site.clean.map((position) => position.run));
  const picked = new Set(
    listPositions(run, 'commit').flatMap(({ at, commit }) => (changes.take(commit, at > trapAt) ? at : [])),
  );
  const listSteady = prepareSteadyValues(site, facts);
  const [trapped, first, second] = [site.trapped, ...site.clean].map((position) =>
    Map.groupBy(listPositions(position.run, 'commit'), ({ commit }) => nameCommitGroup(commit)),
  );

  // A statement with a random name is new in each run. So if the clean runs have one, a new one with its verb is no suspect.
  const verbOf = ({ writes }: Commit): string | undefined => writes?.[0]?.verbs[0];
  const onlyInFirst = [...first!].filter(([group]) => !second!.has(group));
  const unsteadyVerbs = new Set(onlyInFirst.map(([, [use]]) => verbOf(use!.commit)));

  return [...trapped!].flatMap(([group, uses]): readonly Deviation[] => {
    const { at, commit } = uses[0]!;
    if (commit.followsListing) return [];

    const inFirst = first!.get(group) ?? [];
    const inSecond = second!.get(group) ?? [];
    const isNew = inFirst.length === 0 && inSecond.length === 0;
    if (isNew) return unsteadyVerbs.has(verbOf(commit)) || at < trapAt ? [] : [moveSite(site, commit)];

    const hasValues = !onlyErases(commit) || isNarrowEraser(commit);
    const canPairUses = inFirst.length === inSecond.length && uses.length >= inFirst.length;
    return hasValues && canPairUses
      ? listChangedUses([uses, inFirst, inSecond], trapAt, picked, listSteady)
      : [];
  });
}

/**
 * The deletes that the run has skipped, and those of chosen rows that it has added. A fixture's deletes after a listing
 * do not count.
 */
function listChangedDeletes(site: TrapSite): readonly Deviation[] {
  return tallySurplus(site, nameCommitGroup)
    .filter(
      ({ commit, surplus }) =>
        onlyErases(commit) && !commit.followsListing && (surplus < 0 || isNarrowEraser(commit)),
    )
    .map(({ commit: like, surplus }) => {
      const listUses = ({ run }: RunPosition): readonly Commit[] =>
        run.commits.filter((use) => nameCommitGroup(use) === nameCommitGroup(like));
      const [extra, skipped] = cancelEqual(
        [listUses(site.trapped), listUses(site.clean[0])],
        nameCommitValues,
      );
      return replaceCommit(site, (surplus > 0 ? extra : skipped)[0]!);
    });
}

/** Points the site at another statement, that of `like`. The position of the trap in each run stays. */
function moveSite({ trapped, clean }: TrapSite, like: Commit): TrapSite {
  return { trapped: pickUse(trapped, like), clean: [pickUse(clean[0], like), pickUse(clean[1], like)] };
}

/** The keys of a statement differ from use to use, so this takes the last one before the trap, or else the next. */
function pickUse({ run, at }: RunPosition, like: Commit): RunPosition {
  const uses = listPositions(run, 'commit').filter(
    ({ commit }) => nameCommitGroup(commit) === nameCommitGroup(like),
  );
  return { run, at, commit: (uses.findLast((use) => use.at <= at) ?? uses[0])?.commit ?? like };
}
