/**
 * A fixture that empties a table also removes a double write. So replab compares the tables of a statement just before
 * their next erasure, with those of the clean runs before the same erasure. It does so for the trapped statement, and for
 * each other that differs from the clean runs. Counts alone would accuse each repeated upsert.
 */
import type { Commit, TrapEffect } from '../../model/commit.ts';
import type { Dataset } from '../../model/dataset.ts';
import { shortenStatement } from '../../model/trap-words.ts';
import { WrittenPlaces } from '../../model/written-places.ts';
import { CleanRuns, type Comparison } from '../datasets/clean-runs.ts';
import { IgnoreList } from '../datasets/ignore-list.ts';
import { hasSameWrites, isEraserConcurrent } from './concurrency.ts';
import { countAtErasure, type ErasureCounts } from './erasure-counts.ts';
import { completeLook, listErasures, type ErasureSite } from './erasures.ts';
import { findUsualNext, hasRetried } from './failure-signs.ts';
import { findOverwrite } from './overwrites.ts';
import { listDeviations, listMiscounted } from './suspects.ts';
import {
  findUseSurplus,
  isCumulative,
  listPositions,
  listSent,
  nameCommitGroup,
  onlyErases,
  tallySurplus,
  type TrapSite,
} from './traced-run.ts';

export interface ErasedWrite {
  /**
   * `equal`: the data were right, and differed from the start. `partial`: they differed, but the run has failed.
   * `erased`: they may have been wrong.
   */
  readonly verdict: 'equal' | 'partial' | 'twice' | 'absent' | 'erased';
  readonly details: readonly string[];
  readonly places?: readonly string[] | undefined;
  /** A correct program can cause this too. */
  readonly needsStrict?: boolean;
}

interface RunFacts {
  readonly effect: TrapEffect;
  readonly hasSucceeded: boolean;
  readonly ignore: readonly string[];
  /** Both are absent if replab reads no data. */
  readonly start?: Dataset | undefined;
  readonly end?: Dataset | undefined;
}

export function judgeErasedWrites(site: TrapSite, facts: RunFacts): readonly ErasedWrite[] {
  const isWanted = (one: TrapSite): boolean => !isCommitIgnored(one.trapped.commit, facts.ignore);
  return [
    ...[site, ...listMiscounted(site, facts.hasSucceeded)]
      .filter(isWanted)
      .flatMap((one) => [
        judgeErasure(one, facts) ?? judgeLostDelete(one, facts),
        judgeOverwrite(one, facts),
      ]),
    ...listDeviations(site)
      .filter(isWanted)
      .map((one) => judgeDeviation(one, facts)),
  ].filter((one) => one !== null);
}

/** A correct program may take another way after an error, so this gives no finding. */
function judgeDeviation(site: TrapSite, facts: RunFacts): ErasedWrite | null {
  const usual = new Set(listSent(site.clean[0].run).map(({ pattern }) => pattern));
  const erasure = listErasures(site.trapped).find(({ commit }) => usual.has(commit.pattern));
  if (erasure === undefined) return null;
  const surplus = findUseSurplus(site);
  const pair = countAtErasure(site, facts, [])?.pair;
  const compared =
    pair && !isEraserConcurrent(site, erasure.commit) ? compareBefore(site, pair, facts) : null;
  const isSeen = compared !== null && compared.verdict !== 'unknown';
  // Other values alone mean nothing, because ids and random values differ in correct runs too.
  if (isSeen ? compared.verdict === 'equal' : surplus === 0) return null;
  const eraser = shortenStatement((pair?.trapped ?? erasure).commit.statement, 60);
  return {
    verdict: facts.hasSucceeded ? 'erased' : 'partial',
    details: isSeen
      ? [`replab compared the data just before: ${eraser}`, ...compared.differences]
      : [
          `replab could not compare the data before: ${eraser}`,
          describeSurplus(site.trapped.commit, surplus > 0),
        ],
    places: compared?.places,
    needsStrict: true,
  };
}

export function isCommitIgnored({ tables, writes = [] }: Commit, ignored: readonly string[]): boolean {
  const ignore = new IgnoreList(ignored);
  const names = tables.length > 0 ? tables : writes.flatMap(({ keys = [] }) => keys);
  return names.length > 0 && names.every((name) => ignore.covers(name, tables.length > 0));
}

/** A fixture may delete the rows of a lost DELETE. It makes no commit for them in a clean run, so there is no look to compare. */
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
  const details = [
    describeSurplus(site.trapped.commit, surplus > 0),
    `this later write may have hidden the effect: ${shortenStatement(later.statement, 60)}`,
  ];
  return { verdict: 'erased', details, needsStrict: true };
}

/** `skipped`: the patterns of erasures before which the runs are not comparable. */
function judgeErasure(site: TrapSite, facts: RunFacts, skipped: readonly string[] = []): ErasedWrite | null {
  const counted = countAtErasure(site, facts, skipped);
  if (counted === null) return null;
  const { eraser } = counted;
  if (!facts.hasSucceeded || !isEraserConcurrent(site, eraser)) return judgeDataBefore(site, counted, facts);
  if (hasSameWrites(site))
    return judgeErasure(site, facts, [...skipped, eraser.pattern]) ?? { verdict: 'equal', details: [] };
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
  const details = [`replab compared the data just before: ${eraser}`, ...differences];
  if (ownWork === 'no' && ((verdict === 'twice' && repeats) || (verdict === 'absent' && lacks)))
    return { verdict, details, places };
  return { verdict: repeats || facts.hasSucceeded ? 'erased' : 'partial', details, places, needsStrict };
}

function compareBefore(
  site: TrapSite,
  pair: ErasureSite,
  { start, ignore, effect }: RunFacts,
): (Comparison & { readonly isBlind: boolean }) | null {
  const erasures = [pair.trapped, ...pair.clean];
  const [found, first, second] = erasures.map((one) => start && completeLook(one, start));
  if (!start || !found || !first || !second) return null;
  const places = new WrittenPlaces();
  const [own, ...commits] = [site.trapped, ...site.clean].map(({ run, at, commit }, index) => {
    const { at: end, uses } = erasures[index]!;
    places.add(commit);
    for (const one of listPositions(run, 'commit'))
      if (one.at > at && one.at < end && nameCommitGroup(one.commit) === nameCommitGroup(commit))
        places.add(one.commit);
    // The comparison needs only the counts, and sees no other places than those of the statement.
    return {
      commits: Array.from({ length: uses }, () => ({
        statement: '',
        pattern: '',
        statements: [],
        tables: [],
      })),
      unlisted: 0,
      unread: [],
    };
  });
  // A commit may name only a partition, and then no look has read its rows.
  if (
    site.trapped.commit.tables.length > 0 &&
    ![found, first].some(({ tables, unread }) =>
      [...tables, ...unread].some(({ name }) => places.mayHave(name)),
    )
  )
    return null;
  const clean = new CleanRuns({
    start,
    ends: [first, second],
    commits,
    ignore,
    only: (name) => places.mayHave(name),
  });
  if (clean.doubts.length > 0)
    return { verdict: 'unknown', differences: clean.doubts, count: clean.doubts.length, isBlind: true };
  return { ...clean.compare(found, effect, own), isBlind: clean.isBlind };
}

export function describeSurplus({ pattern }: Commit, isMore: boolean): string {
  return `this committed ${isMore ? 'more' : 'less'} often than in the clean runs: ${shortenStatement(pattern, 60)}`;
}
