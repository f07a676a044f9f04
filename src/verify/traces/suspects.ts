/** A trap can change more than its own commit: a retry may repeat earlier steps, or meet its own write and take another branch. */
import { hashSpelledWrites, nameCommitValues } from '../../model/commit-values.ts';
import type { Commit } from '../../model/commit.ts';
import { splitByPlace, WrittenPlaces } from '../../model/written-places.ts';
import { cancelEqual } from '../datasets/items.ts';
import type { RunFacts } from './compare-before.ts';
import { prepareSteadyValues, type SteadyValueLister } from './steady-values.ts';
import {
  isNarrowEraser,
  listPositions,
  nameCommitGroup,
  onlyErases,
  tallySurplus,
  type RunPosition,
  type TrapSite,
} from './traced-run.ts';
import { findRandomIndexes, ValueChanges } from './value-changes.ts';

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

export interface Deviation extends TrapSite {
  /** Both clean runs have a value that this use lacks. `maybe-id`: a shifted id or another order of requests may explain that. */
  readonly change?: 'value' | 'maybe-id' | undefined;
}

/** The uses of one statement in the run, and in the two clean runs. */
type Uses = readonly [readonly RunPosition[], readonly RunPosition[], readonly RunPosition[]];

/** The statements that the run has skipped, added, or sent with other values, unless the trapped commit has the same places. */
export function listDeviations(site: TrapSite, facts: RunFacts): readonly Deviation[] {
  const compared = new WrittenPlaces([site.trapped.commit]);
  return [...listChangedWrites(site, facts), ...listChangedDeletes(site)].filter(
    ({ trapped, change }) =>
      change !== undefined || splitByPlace(trapped.commit).some((part) => !compared.overlaps(part)),
  );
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
  const verbOf = (group: string): string => group.split(' ')[0]!;
  // A statement with a random name is new in each run.
  const unsteady = new Set([...first!.keys()].filter((group) => !second!.has(group)).map(verbOf));
  return [...own!].flatMap(([group, uses]): readonly Deviation[] => {
    const { at, commit } = uses[0]!;
    if (commit.followsListing) return [];
    const [one = [], other = []] = [first!.get(group), second!.get(group)];
    if (one.length + other.length === 0)
      return unsteady.has(verbOf(group)) || at < trapAt ? [] : [moveSite(site, commit)];
    const hasValues = !onlyErases(commit) || isNarrowEraser(commit);
    return hasValues && one.length === other.length && uses.length >= one.length
      ? listChangedUses(hashAlike([uses, one, other]), trapAt, picked, listSteady)
      : [];
  });
}

/** Each trace may run out of room at another commit. */
function hashAlike(all: Uses): Uses {
  const hash = (uses: readonly RunPosition[]): readonly RunPosition[] =>
    uses.map((one) => ({ ...one, commit: hashSpelledWrites(one.commit) }));
  return all.flat().some(({ commit }) => commit.isHashed) ? [hash(all[0]), hash(all[1]), hash(all[2])] : all;
}

/** `picked`: the steps that `ValueChanges` has picked. */
function listChangedUses(
  all: Uses,
  trapAt: number,
  picked: ReadonlySet<number>,
  listSteady: SteadyValueLister,
): readonly Deviation[] {
  const [uses, first, second] = all;
  // The extra uses of a retry come right after the trap, so the later ones pair up from the end.
  const sites = uses
    .slice(-first.length)
    .map((trapped, at): TrapSite => ({ trapped, clean: [first[at]!, second[at]!] }))
    .filter(({ trapped }) => trapped.at > trapAt);
  const nameValues = ({ commit }: RunPosition): string => nameCommitValues(commit);
  const hasAllValues = cancelEqual([first, uses], nameValues)[0].length === 0;
  const wrong = hasAllValues ? undefined : findWrongUse(sites, all, listSteady);
  const isInStep = uses.length === first.length;
  const differs = isInStep && !hasAllValues;
  // A random value, or one that the trace has cut, may be wrong too. Only the data can tell.
  const unreadable = sites.find(
    ({ trapped, clean }) =>
      isInStep &&
      !onlyErases(trapped.commit) &&
      (nameValues(trapped).includes('…') || (differs && nameValues(trapped) !== nameValues(clean[0]))),
  );
  return sites.flatMap((one): readonly Deviation[] => {
    if (one === wrong) return [{ ...joinKeys(one), change: 'value' }];
    if (differs && picked.has(one.trapped.at)) return [{ ...joinKeys(one), change: 'maybe-id' }];
    return one === unreadable ? [one] : [];
  });
}

/** The first use that lacks a value which both clean runs have written more often than this run. */
function findWrongUse(
  sites: readonly TrapSite[],
  all: Uses,
  listSteady: SteadyValueLister,
): TrapSite | undefined {
  const [found, ...clean] = all.map((uses) => uses.map(listSteady));
  const random = findRandomIndexes(clean);
  const usual = clean[0]!.flatMap((values) => values.filter((value, at) => value !== '' && !random.has(at)));
  const lacking = new Set(cancelEqual([usual, found!.flat()], String)[0]);
  if (lacking.size === 0) return undefined;
  return sites.find(({ trapped, clean: [twin] }) =>
    cancelEqual([listSteady(twin), listSteady(trapped)], String)[0].some((value) => lacking.has(value)),
  );
}

/** A DEL of the wrong key leaves the right one to the fixture, so both keys count in each run. */
function joinKeys(site: TrapSite): TrapSite {
  const { trapped, clean } = site;
  if (!onlyErases(trapped.commit)) return site;
  return replaceCommit(site, {
    ...trapped.commit,
    writes: [trapped, clean[0]].flatMap(({ commit }) => commit.writes ?? []),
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

function replaceCommit({ trapped, clean }: TrapSite, commit: Commit): TrapSite {
  return {
    trapped: { ...trapped, commit },
    clean: [
      { ...clean[0], commit },
      { ...clean[1], commit },
    ],
  };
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
