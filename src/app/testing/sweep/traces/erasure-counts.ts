/**
 * Matches an erasure in a trapped run, such as a fixture's TRUNCATE, with the same erasure in the two clean runs of a
 * sweep. It then compares how often a statement has committed before the erasure:
 *
 *     clean runs     INSERT;                      TRUNCATE
 *     trapped run    INSERT (reply lost); INSERT; TRUNCATE    `repeats`
 *     trapped run    INSERT (request lost);       TRUNCATE    `lacks`, if the run reports success
 */
import type { Commit } from '../../../../model/commit.ts';
import type { Dataset } from '../../../../model/dataset.ts';
import type { RunFacts } from './compare-before.ts';
import { listErasures, type Erasure, type ErasureSite } from './erasures.ts';
import { weighConsumption, weighInvalidation, type OwnWork } from './own-work.ts';
import { countUses, findUseSurplus, isCumulative, type RunPosition, type TrapSite } from './traced-run.ts';

/** What the traces alone tell about a statement and the erasure of its rows, before any snapshots are compared. */
export interface ErasureCounts {
  /** The commit that erases, as the first clean run has it. */
  readonly eraser: Commit;
  /** Null if the run has no erasure that fits one of the clean runs. */
  readonly pair: ErasureSite | null;
  /** The statement has committed more often before the erasure. */
  readonly repeats: boolean;
  /** It has committed less often in a whole run that reported success. */
  readonly lacks: boolean;
  /** Whether the erasure is the program's own work, as when a worker deletes its job, and not that of a fixture. */
  readonly ownWork: OwnWork;
  /** The counts alone speak for a double or a lost write. */
  readonly isEvident: boolean;
}

/** Counts the commits of the site's statement. Null unless both clean runs erase what the statement writes. */
export function countAtErasure(
  site: TrapSite,
  { hasSucceeded, end, hasOtherStore = false }: RunFacts,
): ErasureCounts | null {
  const first = listErasures(site.clean[0]);
  const second = listErasures(site.clean[1]);
  if (first.length === 0 || second.length === 0) return null;

  const { commit } = site.trapped;
  const surplus = findUseSurplus(site);
  const lacks = surplus < 0 && hasSucceeded && !commit.isBlocking;

  const found = listErasures(site.trapped);
  const candidates = [...keepUsualErasures(found, first)];
  if (!hasSucceeded) candidates.push(endAsErasure(site.trapped, first[0]!, end));
  // A fixture that finds nothing to delete makes no commit, so the next erasure is that of another test.
  const pair = lacks && found.length < first.length ? null : pairErasures(candidates, [first, second]);

  // More commits before the erasure may only mean that another request has overtaken this one, so the whole run must
  // have more too. But a failed run lacks later commits, so its total tells nothing.
  const hasMoreBefore =
    pair === null ? surplus > 0 : pair.clean.every(({ uses }) => uses < pair.trapped.uses);
  const repeats = hasMoreBefore && (surplus > 0 || !hasSucceeded);

  const erasure = pair?.clean[0] ?? first[0]!;
  const work =
    repeats && pair
      ? weighConsumption(site.trapped, pair, hasOtherStore)
      : weighInvalidation(site.clean[0], erasure);
  const ownWork = hasSucceeded ? work : 'no';

  // A missing script or procedure (`isOpaque`) proves nothing, because it may write nothing. Neither does a repeat in a
  // run with extra erasures, which may have cleaned up its duplicate.
  const isLackEvident = !commit.isOpaque;
  const isRepeatEvident = repeats && isCumulative(commit) && found.length <= first.length;
  const isEvident = ownWork !== 'likely' && (lacks ? isLackEvident : isRepeatEvident);
  return { eraser: erasure.commit, pair, repeats, lacks, ownWork, isEvident };
}

/** A test that fails may end the run before its fixture. The data at the end then serve as the snapshot before the erasure. */
function endAsErasure(position: RunPosition, { commit }: Erasure, before: Dataset | undefined): Erasure {
  const { run, at } = position;
  return { run, at: run.steps.length, commit, uses: countUses(position), lastUseAt: at, before };
}

/**
 * If the trapped run has extra erasures, this leaves out those with which a program cleans up after the error: the
 * statements that the clean run lacks. It also drops the earliest of the rest, as after a restart of the work, unless
 * the write was repeated before the first of them.
 */
function keepUsualErasures(found: readonly Erasure[], clean: readonly Erasure[]): readonly Erasure[] {
  if (found.length <= clean.length) return found;
  const usual = found.filter(({ commit }) =>
    clean.some((erasure) => erasure.commit.pattern === commit.pattern),
  );
  const hasRepeatedBefore = (usual[0]?.uses ?? 0) > clean[0]!.uses;
  return hasRepeatedBefore ? usual : usual.slice(-clean.length);
}

/** Chooses the first erasure before which the counts differ, or else the first. */
function pairErasures(
  found: readonly Erasure[],
  [first, second]: readonly [readonly Erasure[], readonly Erasure[]],
): ErasureSite | null {
  const pairs = found
    .slice(0, Math.min(first.length, second.length))
    .map((trapped, at): ErasureSite => ({ trapped, clean: [first[at]!, second[at]!] }));
  return (
    pairs.find(({ trapped, clean }) => clean.every(({ uses }) => uses !== trapped.uses)) ?? pairs[0] ?? null
  );
}
