/** Pairs an erasure of a run with the same one in the clean runs, and counts the commits before it. */
import type { Commit } from '../../model/commit.ts';
import type { Dataset } from '../../model/dataset.ts';
import type { RunFacts } from './compare-before.ts';
import { listErasures, type Erasure, type ErasureSite } from './erasures.ts';
import { weighConsumption, weighInvalidation, type OwnWork } from './own-work.ts';
import { countUses, findUseSurplus, isCumulative, type RunPosition, type TrapSite } from './traced-run.ts';

/** All that the traces tell without the data. */
export interface ErasureCounts {
  readonly eraser: Commit;
  /** Null if the run has no erasure that fits one of the clean runs. */
  readonly pair: ErasureSite | null;
  /** The statement has committed more often before the erasure. */
  readonly repeats: boolean;
  /** It has committed less often in a whole run that reported success. */
  readonly lacks: boolean;
  readonly ownWork: OwnWork;
  /** The counts alone speak for a double or a lost write. */
  readonly isEvident: boolean;
}

export function countAtErasure(
  site: TrapSite,
  { hasSucceeded, end, hasOtherStore = false }: RunFacts,
): ErasureCounts | null {
  const clean = [listErasures(site.clean[0]), listErasures(site.clean[1])] as const;
  if (clean.some(({ length }) => length === 0)) return null;
  const { commit } = site.trapped;
  const surplus = findUseSurplus(site);
  const lacks = surplus < 0 && hasSucceeded && !commit.isBlocking;
  const own = listErasures(site.trapped);
  const usual = [
    ...keepUsualErasures(own, clean[0]),
    ...(hasSucceeded ? [] : [endAsErasure(site.trapped, clean[0][0]!, end)]),
  ];
  // A fixture that finds nothing to delete makes no commit, so the next erasure is that of another test.
  const pair = lacks && own.length < clean[0].length ? null : pairErasures(usual, clean);
  // Another request may only have overtaken this one. A failed run lacks later commits, so its total tells nothing.
  const repeats =
    (surplus > 0 || !hasSucceeded) &&
    (pair?.clean.every(({ uses }) => uses < pair.trapped.uses) ?? surplus > 0);
  const erasure = pair?.clean[0] ?? clean[0][0]!;
  const work =
    repeats && pair
      ? weighConsumption(site.trapped, pair, hasOtherStore)
      : weighInvalidation(site.clean[0], erasure);
  const ownWork = hasSucceeded ? work : 'no';
  const isEvident =
    ownWork !== 'likely' &&
    (lacks ? !commit.isOpaque : repeats && isCumulative(commit) && own.length <= clean[0].length);
  return { eraser: erasure.commit, pair, repeats, lacks, ownWork, isEvident };
}

/** A test that fails may end the run before its fixture. */
function endAsErasure(position: RunPosition, { commit }: Erasure, before: Dataset | undefined): Erasure {
  const { run, at } = position;
  return { run, at: run.steps.length, commit, uses: countUses(position), lastUseAt: at, before };
}

/** Leaves out the erasures with which a program cleans up after the error, or starts over. */
function keepUsualErasures(own: readonly Erasure[], clean: readonly Erasure[]): readonly Erasure[] {
  if (own.length <= clean.length) return own;
  const usual = own.filter(({ commit }) => clean.some((one) => one.commit.pattern === commit.pattern));
  const hasRepeatedBefore = (usual[0]?.uses ?? 0) > clean[0]!.uses;
  return hasRepeatedBefore ? usual : usual.slice(-clean.length);
}

/** Chooses the first erasure before which the counts differ, or else the first. */
function pairErasures(
  own: readonly Erasure[],
  [first, second]: readonly [readonly Erasure[], readonly Erasure[]],
): ErasureSite | null {
  const pairs = own
    .slice(0, Math.min(first.length, second.length))
    .map((trapped, at): ErasureSite => ({ trapped, clean: [first[at]!, second[at]!] }));
  return (
    pairs.find(({ trapped, clean }) => clean.every(({ uses }) => uses !== trapped.uses)) ?? pairs[0] ?? null
  );
}
