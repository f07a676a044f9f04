/**
 * A fixture that empties a table also removes a double write. So replab compares the tables of a statement just before
 * their next erasure, with those of the clean runs before the same erasure. It does so for the trapped statement, and for
 * each other that differs from the clean runs. Counts alone would accuse each repeated upsert.
 */
import type { Commit } from '../../model/commit.ts';
import { shortenStatement } from '../../model/trap-words.ts';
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
   * `equal`: the data were right, and differed from the start. `partial`: they differed, but the run has failed.
   * `erased`: they may have been wrong. `differs`: a value that may be random may have been wrong.
   */
  readonly verdict: 'equal' | 'partial' | 'twice' | 'absent' | 'erased' | 'differs';
  readonly details: readonly string[];
  readonly places?: readonly string[] | undefined;
  /** A correct program can cause this too. */
  readonly needsStrict?: boolean;
  readonly hasRepeatedStep?: true;
}

export function judgeErasedWrites(site: TrapSite, facts: RunFacts): readonly ErasedWrite[] {
  const isWanted = (one: TrapSite): boolean =>
    !isCommitIgnored(one.trapped.commit, facts.ignore) && !isOptionalWrite(one, facts);
  const miscounted = [site, ...listMiscounted(site, facts.hasSucceeded)].filter(isWanted);
  const deviations = listDeviations(site, facts).filter(isWanted);
  const judged = [
    ...miscounted.flatMap((one) => [
      judgeErasure(one, facts) ?? judgeLostDelete(one, facts),
      judgeOverwrite(one, facts),
    ]),
    ...deviations.filter((one) => needsOwnComparison(one, site)).map((one) => judgeDeviation(one, facts)),
  ].filter((one) => one !== null);
  const masked = [...miscounted, ...deviations].flatMap((suspect) => judgeMaskedWrite(suspect, facts) ?? []);
  if (!facts.hasSucceeded) return [...judged, ...masked];
  const known = new Set(judged.flatMap(({ places = [] }) => places));
  const wouldPass = judged.every(({ verdict }) => verdict === 'equal');
  // The phases add only what the single statements have not shown.
  const further = judgePhases(site, facts).filter(
    ({ places }) => places?.some((location) => !known.has(location)) ?? wouldPass,
  );
  return [...judged, ...further, ...masked];
}

/** Looks for a split value just before the erasure of what the trapped commit has written. */
export function findErasedSplit(site: TrapSite, facts: RunFacts): SplitValue | undefined {
  const pair = countAtErasure(site, facts)?.pair;
  if (!pair || isEraserConcurrent(site, pair.trapped.commit)) return undefined;
  const split = findSplitBefore(site, pair, facts);
  return split && { ...split, details: [describeSnapshot(pair.trapped.commit), ...split.details] };
}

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
function doubtSnapshot(eraser: Commit, { differences, places, needsStrict }: Comparison): ErasedWrite {
  const details = [describeSnapshot(eraser), ...differences];
  return { verdict: needsStrict ? 'differs' : 'erased', details, places, needsStrict: true };
}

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
  if (maySwapKeys(site, eraser) || [site, written].some((one) => isEraserConcurrent(one, eraser)))
    return null;
  const compared = compareWithoutRandom(written, pair, facts);
  if (compared?.verdict === 'equal') return null;
  if (compared !== null && compared.verdict !== 'unknown') return doubtSnapshot(eraser, compared);
  const details = ['the run made other writes than the clean runs', describeHiding(eraser)];
  return differs ? { verdict: 'erased', details, needsStrict: true } : null;
}

/** A correct program may take another way after an error, so this gives no finding. */
function judgeDeviation(site: Deviation, facts: RunFacts): ErasedWrite | null {
  const surplus = site.change === undefined ? findUseSurplus(site) : 0;
  const doubt = { verdict: facts.hasSucceeded ? 'erased' : 'partial', needsStrict: true } as const;
  const erasure = findFixture(site);
  const isComparable =
    erasure !== undefined &&
    !isEraserConcurrent(site, erasure) &&
    (surplus !== 0 || !maySwapKeys(site, erasure));
  const pair = isComparable ? countAtErasure(site, facts)?.pair : null;
  const compared = pair ? compareWithoutRandom(site, pair, facts) : null;
  if (compared !== null && compared.verdict !== 'unknown' && compared.verdict !== 'equal')
    return { ...doubtSnapshot(pair!.trapped.commit, compared), ...(!facts.hasSucceeded && doubt) };
  const isSuspect = surplus !== 0 || site.change === 'value' || (site.change === 'maybe-id' && isComparable);
  if (!isSuspect || (surplus > 0 && recordsJobRetry(site.trapped))) return null;
  const overwrite = site.change === 'maybe-id' ? undefined : findHidingOfDeviation(site.trapped, surplus);
  const later = overwrite ?? (compared?.verdict === 'equal' ? undefined : erasure);
  if (later === undefined) return null;
  return { ...doubt, details: [describeHiding(later), describeDeviation(site)] };
}

/** The next erasure, apart from those with which a program cleans up after its error. */
function findFixture({ trapped, clean: [clean] }: TrapSite): Commit | undefined {
  const usual = collectPatterns(clean.run);
  return listErasures(trapped).find(({ commit }) => commit.followsListing ?? usual.has(commit.pattern))
    ?.commit;
}

export function isCommitIgnored({ tables, writes = [] }: Commit, ignored: readonly string[]): boolean {
  const ignore = new IgnoreList(ignored);
  const names = tables.length > 0 ? tables : writes.flatMap(({ keys = [] }) => keys);
  return names.length > 0 && names.every((name) => ignore.covers(name, tables.length > 0));
}

/** A fixture may delete the rows of a lost DELETE. It makes no commit for them in a clean run, so there is no snapshot to compare. */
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

function judgeOverwrite(site: TrapSite, { hasSucceeded, ignore }: RunFacts): ErasedWrite | null {
  const surplus = findUseSurplus(site);
  const later =
    surplus > 0 || hasSucceeded ? findOverwrite(site, (part) => !isCommitIgnored(part, ignore)) : undefined;
  if (later === undefined) return null;
  const details = [describeSurplus(site.trapped.commit, surplus > 0), describeHiding(later)];
  return { verdict: 'erased', details, needsStrict: true };
}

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
  // A worker that copes with a duplicate makes further commits for it.
  const isEvident = repeats
    ? isCumulative(commit) && counted.ownWork !== 'likely' && tallySurplus(site, nameCommitGroup).length === 1
    : counted.isEvident;
  return { verdict: 'erased', details, needsStrict: !isEvident || facts.start === undefined };
}

function judgeDataBefore(site: TrapSite, counted: ErasureCounts, facts: RunFacts): ErasedWrite | null {
  const { pair, repeats, lacks, ownWork, isEvident } = counted;
  const { commit } = site.trapped;
  const eraser = shortenStatement(counted.eraser.statement, 60);
  const needsStrict = !isEvident || facts.start === undefined;
  const compared = pair && compareBefore(site, pair, facts);
  // If the erasure of the lost rows lacks too, equal data are those before the erasure of another request.
  const isMispaired =
    lacks &&
    compared?.verdict === 'equal' &&
    tallySurplus(site, nameCommitGroup).some(
      (one) => one.surplus < 0 && one.commit.pattern === counted.eraser.pattern,
    );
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
  if (compared.needsStrict && facts.hasSucceeded) return doubtSnapshot(counted.eraser, compared);
  const details = [describeSnapshot(counted.eraser), ...differences];
  if (ownWork === 'no' && ((verdict === 'twice' && repeats) || (verdict === 'absent' && lacks)))
    return { verdict, details, places };
  if (ownWork === 'no' && compared.hasRepeatedStep)
    return { verdict: 'twice', details, places, hasRepeatedStep: true };
  return {
    verdict: repeats || facts.hasSucceeded ? 'erased' : 'partial',
    details,
    places,
    needsStrict,
  };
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
