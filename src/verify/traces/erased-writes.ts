/**
 * A fixture that empties a table also removes a double write. So replab compares the tables of a statement just before
 * their next erasure, with those of the clean runs before the same erasure. It does so for the trapped statement, and for
 * each other that has committed more or less often than in the clean runs. Counts alone would accuse each repeated upsert.
 */
import type { Commit, TrapEffect } from '../../model/commit.ts';
import type { Dataset } from '../../model/dataset.ts';
import { shortenStatement } from '../../model/trap-words.ts';
import { WrittenPlaces } from '../../model/written-places.ts';
import { CleanRuns, type Comparison } from '../datasets/clean-runs.ts';
import { IgnoreList } from '../datasets/ignore-list.ts';
import { hasSameWrites, isEraserConcurrent } from './concurrency.ts';
import { listErasures, type Erasure, type ErasureSite } from './erasures.ts';
import { findUsualNext, hasRetried } from './failure-signs.ts';
import { weighOwnWork, type OwnWork } from './own-work.ts';
import { findOverwrite } from './overwrites.ts';
import {
  countUses,
  findUseSurplus,
  isCumulative,
  listPositions,
  nameCommitGroup,
  onlyErases,
  tallySurplus,
  type RunPosition,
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
  const others = tallySurplus(site, nameCommitGroup)
    .filter(
      ({ commit, surplus }) =>
        (surplus > 0 || facts.hasSucceeded) &&
        !onlyErases(commit) &&
        nameCommitGroup(commit) !== nameCommitGroup(site.clean[0].commit),
    )
    .map(({ commit }): TrapSite => ({
      trapped: pickUse(site.trapped, commit),
      clean: [pickUse(site.clean[0], commit), pickUse(site.clean[1], commit)],
    }));
  const sites = [site, ...others].filter((one) => !isCommitIgnored(one.trapped.commit, facts.ignore));
  return sites
    .flatMap((one) => [judgeErasure(one, facts) ?? judgeLostDelete(one, facts), judgeOverwrite(one, facts)])
    .filter((one) => one !== null);
}

/** The keys of a statement differ from use to use, so this takes the last one before the trap, or else the next. */
function pickUse({ run, at }: RunPosition, like: Commit): RunPosition {
  const uses = listPositions(run, 'commit').filter(
    ({ commit }) => nameCommitGroup(commit) === nameCommitGroup(like),
  );
  return { run, at, commit: (uses.findLast((one) => one.at <= at) ?? uses[0])?.commit ?? like };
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
  if (next === null || next.pattern === commit.pattern || hasRetried(site)) return null;
  const details = [
    `the program did not retry, and went on as in a clean run, with: ${shortenStatement(next.pattern, 60)}`,
  ];
  // Only on tables does a commit prove that there was something to delete.
  return { verdict: 'erased', details, needsStrict: findUseSurplus(site) >= 0 || commit.tables.length === 0 };
}

function judgeOverwrite(site: TrapSite, { hasSucceeded }: RunFacts): ErasedWrite | null {
  const surplus = findUseSurplus(site);
  const later = surplus > 0 || hasSucceeded ? findOverwrite(site, surplus) : undefined;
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

/** All that the traces tell without the data. */
interface ErasureCounts {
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

function countAtErasure(
  site: TrapSite,
  { hasSucceeded, end }: RunFacts,
  skipped: readonly string[],
): ErasureCounts | null {
  const clean = [listErasures(site.clean[0], skipped), listErasures(site.clean[1], skipped)] as const;
  if (clean.some(({ length }) => length === 0)) return null;
  const { commit } = site.trapped;
  const surplus = findUseSurplus(site);
  const lacks = surplus < 0 && hasSucceeded && !commit.isBlocking;
  const own = listErasures(site.trapped, skipped);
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
  const eraser = (pair?.clean[0] ?? clean[0][0]!).commit;
  const ownWork = hasSucceeded ? weighOwnWork(commit, eraser, repeats ? pair : null) : 'no';
  const isEvident =
    ownWork !== 'likely' &&
    (lacks ? !commit.isOpaque : repeats && isCumulative(commit) && own.length <= clean[0].length);
  return { eraser, pair, repeats, lacks, ownWork, isEvident };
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

function compareBefore(
  site: TrapSite,
  pair: ErasureSite,
  { start, ignore, effect }: RunFacts,
): (Comparison & { readonly isBlind: boolean }) | null {
  const erasures = [pair.trapped, ...pair.clean];
  const [found, first, second] = erasures.map(({ before }) => before);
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
