/**
 * Finds the commits of one statement (its *uses*) that have other values after a fault than in the two clean runs of a
 * sweep.
 *
 *     clean runs              run with the fault      change
 *     SET state = 'paid'      SET state = 'failed'    `value`: the run never writes 'paid'
 *     INSERT … order_id 7     INSERT … order_id 8     `maybe-id`: a rollback may only have skipped the id 7
 */
import { hashSpelledWrites, nameCommitValues } from '../../../../statements/commit-values.ts';
import { cancelEqual } from '../datasets/items.ts';
import type { SteadyValueLister } from './steady-values.ts';
import type { RunPosition, TrapSite } from './traced-run.ts';
import { findRandomIndexes } from './value-changes.ts';

/** A commit in which a run deviates from the clean runs. Without `change`, its statement has committed more or less often. */
export interface Deviation extends TrapSite {
  /** Both clean runs have a value that this use lacks. `maybe-id`: a shifted id or another order of requests may explain that. */
  readonly change?: 'value' | 'maybe-id' | undefined;
}

/** The uses of one statement in the run, and in the two clean runs. */
type Uses = readonly [readonly RunPosition[], readonly RunPosition[], readonly RunPosition[]];

/**
 * Lists the changed uses of one statement after the fault, which is the step `trapAt`. `picked` has the indexes of the
 * steps whose values differ from the clean runs in a way that no earlier use did (see `ValueChanges`).
 */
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
  const [onlyInClean] = cancelEqual([first, uses], nameValues);
  if (onlyInClean.length === 0) return [];

  const wrong = findWrongUse(sites, all, listSteady);
  const hasUsualCount = uses.length === first.length;
  const deviations: Deviation[] = [];
  for (const site of sites) {
    if (site === wrong) deviations.push({ ...site, change: 'value' });
    else if (hasUsualCount && picked.has(site.trapped.at)) deviations.push({ ...site, change: 'maybe-id' });
  }
  return deviations;
}

/**
 * The first use that lacks a value of its `twin` (the same use in the first clean run), if the whole run has written
 * that value less often too. So another order of uses is no change. `listSteady` leaves out ids that may be new.
 */
function findWrongUse(
  sites: readonly TrapSite[],
  all: Uses,
  listSteady: SteadyValueLister,
): TrapSite | undefined {
  const [found, ...clean] = all.map((uses) => uses.map(listSteady));
  const randomIndexes = findRandomIndexes(clean);
  const usualValues = clean[0]!.flatMap((values) =>
    values.filter((value, at) => value !== '' && !randomIndexes.has(at)),
  );
  const lacking = new Set(cancelEqual([usualValues, found!.flat()], String)[0]);
  if (lacking.size === 0) return undefined;

  return sites.find(({ trapped, clean: [twin] }) => {
    const [onlyInTwin] = cancelEqual([listSteady(twin), listSteady(trapped)], String);
    return onlyInTwin.some((value) => lacking.has(value));
  });
}

/** A trace that grows too large stores hashes in place of values. If one trace has done so, only hashes can be compared. */
function hashAlike(all: Uses): Uses {
  const hash = (uses: readonly RunPosition[]): readonly RunPosition[] =>
    uses.map((use) => ({ ...use, commit: hashSpelledWrites(use.commit) }));
  return all.flat().some(({ commit }) => commit.isHashed) ? [hash(all[0]), hash(all[1]), hash(all[2])] : all;
}
