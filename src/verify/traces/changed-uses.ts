/** Finds the uses of one statement that have other values than in the clean runs. */
import { hashSpelledWrites, nameCommitValues } from '../../statements/commit-values.ts';
import { cancelEqual } from '../datasets/items.ts';
import type { SteadyValueLister } from './steady-values.ts';
import type { RunPosition, TrapSite } from './traced-run.ts';
import { findRandomIndexes } from './value-changes.ts';

export interface Deviation extends TrapSite {
  /** Both clean runs have a value that this use lacks. `maybe-id`: a shifted id or another order of requests may explain that. */
  readonly change?: 'value' | 'maybe-id' | undefined;
}

/** The uses of one statement in the run, and in the two clean runs. */
type Uses = readonly [readonly RunPosition[], readonly RunPosition[], readonly RunPosition[]];

/** `picked`: the steps that `ValueChanges` has picked. */
export function listChangedUses(
  traced: Uses,
  trapAt: number,
  picked: ReadonlySet<number>,
  listSteady: SteadyValueLister,
): readonly Deviation[] {
  const all = hashAlike(traced);
  const [uses, first, second] = all;
  // The extra uses of a retry come right after the trap, so the later ones pair up from the end.
  const sites = uses
    .slice(-first.length)
    .map((trapped, at): TrapSite => ({ trapped, clean: [first[at]!, second[at]!] }))
    .filter(({ trapped }) => trapped.at > trapAt);
  const nameValues = ({ commit }: RunPosition): string => nameCommitValues(commit);
  const hasAllValues = cancelEqual([first, uses], nameValues)[0].length === 0;
  const wrong = hasAllValues ? undefined : findWrongUse(sites, all, listSteady);
  const differs = uses.length === first.length && !hasAllValues;
  return sites.flatMap((one): readonly Deviation[] => {
    if (one === wrong) return [{ ...one, change: 'value' }];
    return differs && picked.has(one.trapped.at) ? [{ ...one, change: 'maybe-id' }] : [];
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

/** Each trace may run out of room at another commit. */
function hashAlike(all: Uses): Uses {
  const hash = (uses: readonly RunPosition[]): readonly RunPosition[] =>
    uses.map((one) => ({ ...one, commit: hashSpelledWrites(one.commit) }));
  return all.flat().some(({ commit }) => commit.isHashed) ? [hash(all[0]), hash(all[1]), hash(all[2])] : all;
}
