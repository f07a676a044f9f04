/** A trap can change more than its own commit: a retry may repeat earlier steps, or meet its own write and take another branch. */
import { nameCommitValues, nameValuesButIds } from '../../model/commit-values.ts';
import type { Commit } from '../../model/commit.ts';
import { splitByPlace, WrittenPlaces } from '../../model/written-places.ts';
import { cancelEqual } from '../datasets/items.ts';
import {
  haveSameItems,
  isCumulative,
  isNarrowEraser,
  listPositions,
  nameCommitGroup,
  onlyErases,
  tallySurplus,
  type RunPosition,
  type TrapSite,
} from './traced-run.ts';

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
  /** Both clean runs have a value that this run lacks, and no new id explains that. */
  readonly lacksValue?: boolean;
}

/** The statements that the run has skipped, added, or sent with other values, unless the trapped commit has the same places. */
export function listDeviations(site: TrapSite): readonly Deviation[] {
  const compared = new WrittenPlaces([site.trapped.commit]);
  return [...listChangedWrites(site), ...listChangedDeletes(site)].filter(
    ({ trapped, lacksValue }) =>
      lacksValue === true || splitByPlace(trapped.commit).some((part) => !compared.overlaps(part)),
  );
}

function listChangedWrites(site: TrapSite): readonly Deviation[] {
  const { commit: hit } = site.trapped;
  const name =
    hit.tables.length > 0 || hit.isOpaque === true || isCumulative(hit) ? nameValuesButIds : nameCommitValues;
  const lacking = new Set(
    tallySurplus(site, (one) => nameCommitGroup(one) + name(one)).flatMap(({ commit, surplus }) =>
      surplus < 0 ? nameCommitGroup(commit) : [],
    ),
  );
  const [own, first, second] = [site.trapped, ...site.clean].map(({ run }) =>
    Map.groupBy(listPositions(run, 'commit'), ({ commit }) => nameCommitGroup(commit)),
  );
  const verbOf = (group: string): string => group.split(' ')[0]!;
  // A statement with a random name is new in each run.
  const unsteady = new Set([...first!.keys()].filter((group) => !second!.has(group)).map(verbOf));
  return [...own!].flatMap(([group, uses]): readonly Deviation[] => {
    if (uses[0]!.commit.followsListing) return [];
    const [one, other] = [first!.get(group), second!.get(group)];
    if (one === undefined && other === undefined)
      return unsteady.has(verbOf(group)) || uses[0]!.at < site.trapped.at
        ? []
        : [moveSite(site, uses[0]!.commit)];
    if (one?.length !== uses.length || other?.length !== uses.length || onlyErases(uses[0]!.commit))
      return [];
    if (haveSameItems([uses, one], ({ commit }) => nameCommitValues(commit))) return [];
    const index = uses.findIndex(
      ({ at, commit }, i) =>
        at > site.trapped.at && nameCommitValues(commit) !== nameCommitValues(one[i]!.commit),
    );
    return index === -1
      ? []
      : [{ trapped: uses[index]!, clean: [one[index]!, other[index]!], lacksValue: lacking.has(group) }];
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
      const commit = (surplus > 0 ? extra : skipped)[0]!;
      return {
        trapped: { ...site.trapped, commit },
        clean: [
          { ...site.clean[0], commit },
          { ...site.clean[1], commit },
        ],
      };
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
