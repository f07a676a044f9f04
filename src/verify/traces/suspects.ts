/** A trap can change more than its own commit: a retry may repeat earlier steps, or meet its own write and take another branch. */
import { nameCommitValues } from '../../statements/commit-values.ts';
import type { Commit } from '../../model/commit.ts';
import { splitByTable, WrittenTables } from '../../statements/written-tables.ts';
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

/** The rules for the trapped commit compare its tables, but cannot see behind an overwrite. */
export function needsOwnComparison(deviation: Deviation, site: TrapSite): boolean {
  const compared = new WrittenTables([site.trapped.commit]);
  return (
    deviation.change !== undefined ||
    splitByTable(deviation.trapped.commit).some((part) => !compared.overlaps(part)) ||
    isSetBack(deviation, site)
  );
}

function isSetBack(deviation: Deviation, site: TrapSite): boolean {
  const { commit } = deviation.trapped;
  const surplus = findUseSurplus(deviation);
  if (surplus === 0 || commit.pattern === site.trapped.commit.pattern) return false;
  const later = findHidingOfDeviation(deviation.trapped, surplus);
  // A repeated or lost write also changes the number of deletes, and has its own verdict.
  return later !== undefined && !(onlyErases(commit) && findUseSurplus(site) !== 0);
}

function listChangedWrites(site: TrapSite, facts: RunFacts): readonly Deviation[] {
  const { run, at: trapAt } = site.trapped;
  const changes = new ValueChanges(site.clean.map((one) => one.run));
  const picked = new Set(
    listPositions(run, 'commit').flatMap(({ at, commit }) => (changes.take(commit, at > trapAt) ? at : [])),
  );
  const listSteady = prepareSteadyValues(site, facts);
  const [own, first, second] = [site.trapped, ...site.clean].map((one) =>
    Map.groupBy(listPositions(one.run, 'commit'), ({ commit }) => nameCommitGroup(commit)),
  );
  const verbOf = ({ writes }: Commit): string | undefined => writes?.[0]?.verbs[0];
  // A statement with a random name is new in each run.
  const unsteady = new Set(
    [...first!].filter(([group]) => !second!.has(group)).map(([, [use]]) => verbOf(use!.commit)),
  );
  return [...own!].flatMap(([group, uses]): readonly Deviation[] => {
    const { at, commit } = uses[0]!;
    if (commit.followsListing) return [];
    const [one = [], other = []] = [first!.get(group), second!.get(group)];
    if (one.length + other.length === 0)
      return unsteady.has(verbOf(commit)) || at < trapAt ? [] : [moveSite(site, commit)];
    const hasValues = !onlyErases(commit) || isNarrowEraser(commit);
    return hasValues && one.length === other.length && uses.length >= one.length
      ? listChangedUses([uses, one, other], trapAt, picked, listSteady)
      : [];
  });
}

function listChangedDeletes(site: TrapSite): readonly Deviation[] {
  return tallySurplus(site, nameCommitGroup)
    .filter(
      ({ commit, surplus }) =>
        onlyErases(commit) && !commit.followsListing && (surplus < 0 || isNarrowEraser(commit)),
    )
    .map(({ commit: like, surplus }) => {
      const listUses = ({ run }: RunPosition): readonly Commit[] =>
        run.commits.filter((one) => nameCommitGroup(one) === nameCommitGroup(like));
      const [extra, skipped] = cancelEqual(
        [listUses(site.trapped), listUses(site.clean[0])],
        nameCommitValues,
      );
      return replaceCommit(site, (surplus > 0 ? extra : skipped)[0]!);
    });
}

function moveSite({ trapped, clean }: TrapSite, like: Commit): TrapSite {
  return { trapped: pickUse(trapped, like), clean: [pickUse(clean[0], like), pickUse(clean[1], like)] };
}

/** The keys of a statement differ from use to use, so this takes the last one before the trap, or else the next. */
function pickUse({ run, at }: RunPosition, like: Commit): RunPosition {
  const uses = listPositions(run, 'commit').filter(
    ({ commit }) => nameCommitGroup(commit) === nameCommitGroup(like),
  );
  return { run, at, commit: (uses.findLast((one) => one.at <= at) ?? uses[0])?.commit ?? like };
}
