/**
 * Gives a sweep's verdicts on writes that the program has erased before its end, as a test fixture does:
 *
 *     clean runs     INSERT order;                            TRUNCATE orders
 *     trapped run    INSERT order (reply lost); INSERT order; TRUNCATE orders
 *
 * Both runs end with an empty table, so replab compares snapshots from just before the erasure. The verdict is `twice`
 * only if the INSERT has committed more often (it has a *surplus*) and the snapshot has an extra row. Counts alone would
 * accuse a repeated upsert, and data alone a program whose concurrent requests are at another point.
 */
import type { Commit } from '../../../../model/commit.ts';
import { shortenStatement } from '../../../../model/trap-words.ts';
import type { Comparison } from '../datasets/clean-runs.ts';
import { showName } from '../datasets/differences.ts';
import { IgnoreList } from '../datasets/ignore-list.ts';
import type { SplitValue } from '../datasets/split-values.ts';
import { isOptionalWrite } from './cache-writes.ts';
import type { Deviation } from './changed-uses.ts';
import { compareBefore, compareWithoutRandom, findSplitBefore, type RunFacts } from './compare-before.ts';
import { hasSameWrites, isEraserConcurrent, maySwapKeys } from './concurrency.ts';
import { countAtErasure, type ErasureCounts } from './erasure-counts.ts';
import { listErasures } from './erasures.ts';
import { findUsualNext, hasRetried } from './failure-signs.ts';
import { listMaskedWrites } from './masked-writes.ts';
import { findHidingOfDeviation, findOverwrite } from './overwrites.ts';
import { recordsJobRetry } from './own-work.ts';
import { listErasedPhases, listUnpairedDeletes, type ErasedPhase } from './phases.ts';
import { listDeviations, listMiscounted, needsOwnComparison } from './suspects.ts';
import {
  collectPatterns,
  findUseSurplus,
  isCumulative,
  nameCommitGroup,
  onlyErases,
  tallySurplus,
  type TrapSite,
} from './traced-run.ts';

export interface ErasedWrite {
  /**
   * - `equal`: the data were right, and differed from the start.
   * - `twice`, `absent`: a write was applied twice, or is missing.
   * - `partial`: the data differed, but the run has failed.
   * - `erased`: the data may have been wrong, and the evidence is gone.
   * - `differs`: a value that may be random may have been wrong.
   */
  readonly verdict: 'equal' | 'partial' | 'twice' | 'absent' | 'erased' | 'differs';
  readonly details: readonly string[];
  /** The tables, keys or fields that differ. */
  readonly places?: readonly string[] | undefined;
  /** A correct program can cause this too, so `--no-strict` makes it a warning. */
  readonly needsStrict?: boolean;
  readonly hasRepeatedStep?: true;
}

/** Judges the trapped statement (`site`), and each other statement that differs from the clean runs. */
export function judgeErasedWrites(site: TrapSite, facts: RunFacts): readonly ErasedWrite[] {
  const isWanted = (suspect: TrapSite): boolean =>
    !isCommitIgnored(suspect.trapped.commit, facts.ignore) && !isOptionalWrite(suspect, facts);
  // Statements that have committed more or less often, and those that are new, skipped, or have other values.
  const miscounted = [site, ...listMiscounted(site, facts.hasSucceeded)].filter(isWanted);
  const deviations = listDeviations(site, facts).filter(isWanted);

  const results: (ErasedWrite | null)[] = [];
  for (const suspect of miscounted) {
    results.push(
      judgeErasure(suspect, facts) ?? judgeLostDelete(suspect, facts),
      judgeOverwrite(suspect, facts),
    );
  }
  for (const deviation of deviations) {
    if (needsOwnComparison(deviation, site)) results.push(judgeDeviation(deviation, facts));
  }
  const judged = results.filter((result) => result !== null);
  const masked = [...miscounted, ...deviations].flatMap((suspect) => judgeMaskedWrite(suspect, facts) ?? []);
  if (!facts.hasSucceeded) return [...judged, ...masked];

  const reported = new Set(judged.flatMap(({ places = [] }) => places));
  const wouldPass = judged.every(({ verdict }) => verdict === 'equal');
  // A phase has all writes that one commit of a fixture removes. Its result is kept if it names a place that the single
  // statements have not reported, or, if it names no places, when they have found nothing.
  const ofPhases = judgePhases(site, facts).filter(
    ({ places }) => places?.some((location) => !reported.has(location)) ?? wouldPass,
  );
  return [...judged, ...ofPhases, ...masked];
}

/** Looks, just before the trapped write is erased, for a random value that two columns share only in the clean runs. */
export function findErasedSplit(site: TrapSite, facts: RunFacts): SplitValue | undefined {
  const pair = countAtErasure(site, facts)?.pair;
  if (!pair || isEraserConcurrent(site, pair.trapped.commit)) return undefined;
  const split = findSplitBefore(site, pair, facts);
  return split && { ...split, details: [describeSnapshot(pair.trapped.commit), ...split.details] };
}

/** Reports a deviating commit that writes a random or expiring field, because comparisons mask such fields. */
function judgeMaskedWrite(site: Deviation, facts: RunFacts): ErasedWrite | null {
  const places = listMaskedWrites(site, facts);
  if (places.length === 0) return null;
  const details = [
    describeDeviation(site),
    `replab cannot check its effect on ${showName(places.join(', '))}, which is random or expires; use a fixed value in the test, or --verify`,
  ];
  return { verdict: 'differs', details, places, needsStrict: true };
}

/** The data before an erasure differ, but that proves no bug. */
function reportUnproven(eraser: Commit, { differences, places, needsStrict }: Comparison): ErasedWrite {
  const details = [describeSnapshot(eraser), ...differences];
  return { verdict: needsStrict ? 'differs' : 'erased', details, places, needsStrict: true };
}

/** Compares the data at the end of each phase, and reports the deletes that keep phases from being matched. */
function judgePhases(site: TrapSite, facts: RunFacts): readonly ErasedWrite[] {
  const isWanted = (commit: Commit): boolean => !isCommitIgnored(commit, facts.ignore);
  const unpaired = listUnpairedDeletes(site)
    .filter(isWanted)
    .map(({ pattern }): ErasedWrite => ({
      verdict: 'erased',
      details: [`this found other rows than in the clean runs: ${shortenStatement(pattern, 60)}`],
      needsStrict: true,
    }));
  return [
    ...listErasedPhases(site, isWanted).flatMap((phase) => judgePhase(site, phase, facts) ?? []),
    ...unpaired,
  ];
}

function judgePhase(
  site: TrapSite,
  { written, pair, differs }: ErasedPhase,
  facts: RunFacts,
): ErasedWrite | null {
  const { commit: eraser } = pair.trapped;
  if (maySwapKeys(site, eraser) || isEraserConcurrent(site, eraser) || isEraserConcurrent(written, eraser))
    return null;

  const compared = compareWithoutRandom(written, pair, facts);
  if (compared?.verdict === 'equal') return null;
  if (compared !== null && compared.verdict !== 'unknown') return reportUnproven(eraser, compared);

  // Without a comparison of the data, only the statements of the phase can show a difference.
  const details = ['the run made other writes than the clean runs', describeHiding(eraser)];
  return differs ? { verdict: 'erased', details, needsStrict: true } : null;
}

/**
 * Judges a statement that the run has skipped, added, or sent with other values. A correct program may take another path
 * after an error, so the verdict is never `twice` or `absent`.
 */
function judgeDeviation(site: Deviation, facts: RunFacts): ErasedWrite | null {
  const surplus = site.change === undefined ? findUseSurplus(site) : 0;
  const unproven = { verdict: facts.hasSucceeded ? 'erased' : 'partial', needsStrict: true } as const;

  // Compare the data before the next fixture, unless concurrent requests make them differ anyway.
  const erasure = findFixture(site);
  const isComparable =
    erasure !== undefined &&
    !isEraserConcurrent(site, erasure) &&
    (surplus !== 0 || !maySwapKeys(site, erasure));
  const pair = isComparable ? countAtErasure(site, facts)?.pair : null;
  const compared = pair ? compareWithoutRandom(site, pair, facts) : null;
  if (compared !== null && compared.verdict !== 'unknown' && compared.verdict !== 'equal')
    return { ...reportUnproven(pair!.trapped.commit, compared), ...(!facts.hasSucceeded && unproven) };

  // The data show no difference. The statement stays suspect if a later write may have hidden one.
  const isSuspect = surplus !== 0 || site.change === 'value' || (site.change === 'maybe-id' && isComparable);
  if (!isSuspect || (surplus > 0 && recordsJobRetry(site.trapped))) return null;
  const overwrite = site.change === 'maybe-id' ? undefined : findHidingOfDeviation(site.trapped, surplus);
  // An erasure has hidden nothing if the data were equal just before it.
  const hiding = overwrite ?? (compared?.verdict === 'equal' ? undefined : erasure);
  if (hiding === undefined) return null;
  return { ...unproven, details: [describeHiding(hiding), describeDeviation(site)] };
}

/** The next erasure that looks like a fixture's: it follows a listing of all rows, or the clean run sends it too. */
function findFixture({ trapped, clean: [clean] }: TrapSite): Commit | undefined {
  const usual = collectPatterns(clean.run);
  return listErasures(trapped).find(({ commit }) => commit.followsListing ?? usual.has(commit.pattern))
    ?.commit;
}

/** Whether `--ignore` covers all tables or keys that the commit writes. */
export function isCommitIgnored({ tables, writes = [] }: Commit, ignored: readonly string[]): boolean {
  const ignore = new IgnoreList(ignored);
  const names = tables.length > 0 ? tables : writes.flatMap(({ keys = [] }) => keys);
  return names.length > 0 && names.every((name) => ignore.covers(name, tables.length > 0));
}

/**
 * Reports a lost DELETE that a successful run has not retried, because a fixture may have removed the leftover rows. In
 * a clean run that fixture finds no rows and makes no commit, so there is no erasure before which to compare the data.
 */
function judgeLostDelete(site: TrapSite, { hasSucceeded, effect }: RunFacts): ErasedWrite | null {
  const { commit } = site.trapped;
  const next = hasSucceeded && effect === 'lose-request' && onlyErases(commit) ? findUsualNext(site) : null;
  if (next === null || hasRetried(site)) return null;
  const details = [
    `the program did not retry, and went on as in a clean run, with: ${shortenStatement(next.pattern, 60)}`,
  ];
  // Only on tables does a commit prove that there was something to delete.
  return { verdict: 'erased', details, needsStrict: findUseSurplus(site) >= 0 || commit.tables.length === 0 };
}

/** A later write, such as an UPDATE that sets the row back, may have hidden a repeated or missing commit. */
function judgeOverwrite(site: TrapSite, { hasSucceeded, ignore }: RunFacts): ErasedWrite | null {
  const surplus = findUseSurplus(site);
  const later =
    surplus > 0 || hasSucceeded ? findOverwrite(site, (part) => !isCommitIgnored(part, ignore)) : undefined;
  if (later === undefined) return null;
  const details = [describeSurplus(site.trapped.commit, surplus > 0), describeHiding(later)];
  return { verdict: 'erased', details, needsStrict: true };
}

/** Judges by the data before the erasure, or by the commits if concurrent requests make those data incomparable. */
function judgeErasure(site: TrapSite, facts: RunFacts): ErasedWrite | null {
  const counted = countAtErasure(site, facts);
  if (counted === null) return null;
  const { eraser } = counted;
  if (!facts.hasSucceeded || !isEraserConcurrent(site, eraser)) return judgeDataBefore(site, counted, facts);
  if (hasSameWrites(site)) return { verdict: 'equal', details: [] };

  const { commit } = site.trapped;
  const repeats = findUseSurplus(site) > 0;
  const details = [
    repeats ? describeSurplus(commit, true) : 'the run made other writes than the clean runs',
    `concurrent requests kept replab from comparing the data before: ${shortenStatement(eraser.statement, 60)}`,
  ];
  // A repeat speaks for a bug only if no other statement has another count: a worker that copes with a duplicate makes
  // further commits for it.
  const isEvident = repeats
    ? isCumulative(commit) && counted.ownWork !== 'likely' && tallySurplus(site, nameCommitGroup).length === 1
    : counted.isEvident;
  return { verdict: 'erased', details, needsStrict: !isEvident || facts.start === undefined };
}

/**
 * Gives the verdict from the snapshots before the erasure, together with the counts. `repeats` and `lacks`: the
 * statement has committed more or less often than in the clean runs. `isEvident`: that alone speaks for a bug.
 */
function judgeDataBefore(site: TrapSite, counted: ErasureCounts, facts: RunFacts): ErasedWrite | null {
  const { pair, repeats, lacks, ownWork, isEvident } = counted;
  const { commit } = site.trapped;
  const eraser = shortenStatement(counted.eraser.statement, 60);
  const needsStrict = !isEvident || facts.start === undefined;
  const compared = pair && compareBefore(site, pair, facts);

  // A run that has lost a write may also lack the delete of its rows. The erasure in `pair` then belongs to another
  // request, and equal data before it prove nothing.
  const lacksEraser = (): boolean =>
    tallySurplus(site, nameCommitGroup).some(
      (group) => group.surplus < 0 && group.commit.pattern === counted.eraser.pattern,
    );
  const isMispaired = lacks && compared?.verdict === 'equal' && lacksEraser();
  if (compared === null || compared.verdict === 'unknown' || isMispaired) {
    if (!lacks && (!repeats || onlyErases(commit))) return null;
    const details = [
      describeSurplus(commit, repeats),
      `replab did not see its data before this removed them: ${eraser}`,
    ];
    return { verdict: 'erased', details: [...details, ...(compared?.differences ?? [])], needsStrict };
  }

  const { verdict, differences, places, isBlind } = compared;
  if (verdict === 'equal') return isBlind ? null : { verdict, details: [] };
  if (compared.needsStrict && facts.hasSucceeded) return reportUnproven(counted.eraser, compared);

  // The counts and the data must agree, and the erasure must not be the program's own, as when a worker deletes its job.
  const details = [describeSnapshot(counted.eraser), ...differences];
  const doCountsAgree = (verdict === 'twice' && repeats) || (verdict === 'absent' && lacks);
  if (ownWork === 'no' && doCountsAgree) return { verdict, details, places };
  if (ownWork === 'no' && compared.hasRepeatedStep)
    return { verdict: 'twice', details, places, hasRepeatedStep: true };
  return { verdict: repeats || facts.hasSucceeded ? 'erased' : 'partial', details, places, needsStrict };
}

function describeDeviation(site: Deviation): string {
  const { commit } = site.trapped;
  return site.change === undefined
    ? describeSurplus(commit, findUseSurplus(site) > 0)
    : `this had other values than in the clean runs: ${shortenStatement(commit.pattern, 60)}`;
}

function describeSnapshot({ statement }: Commit): string {
  return `replab compared the data just before: ${shortenStatement(statement, 60)}`;
}

function describeHiding({ statement }: Commit): string {
  return `this later write may have hidden the effect: ${shortenStatement(statement, 60)}`;
}

export function describeSurplus({ pattern }: Commit, isMore: boolean): string {
  return `this committed ${isMore ? 'more' : 'less'} often than in the clean runs: ${shortenStatement(pattern, 60)}`;
}
