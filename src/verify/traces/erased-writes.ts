/**
 * A fixture that empties a table also removes a double write. So replab compares the tables of a statement just before
 * their next erasure, with those of the clean runs before the same erasure. It does so for the trapped statement, and for
 * each other that has committed more or less often than in the clean runs. Counts alone would accuse each repeated upsert.
 */
import type { Commit, TrapEffect } from '../../model/commit.ts';
import type { Dataset } from '../../model/dataset.ts';
import { mayChangeData } from '../../model/statement-kind.ts';
import { shortenStatement } from '../../model/trap-words.ts';
import { WrittenPlaces } from '../../model/written-places.ts';
import { CleanRuns, type Comparison } from '../datasets/clean-runs.ts';
import { IgnoreList } from '../datasets/ignore-list.ts';
import { listErasures, type Erasure } from './erasures.ts';
import {
  countUses,
  findSurplus,
  findUseSurplus,
  isCumulative,
  listPositions,
  listSent,
  nameCommitGroup,
  onlyErases,
  tallySurplus,
  type RunPosition,
  type TrapSite,
} from './traced-run.ts';

export interface ErasedWrite {
  /** `equal`: the data were right, and differed from the start. `erased`: they may have been wrong. */
  readonly verdict: 'equal' | 'twice' | 'absent' | 'erased';
  readonly details: readonly string[];
  readonly places?: readonly string[] | undefined;
  /** A correct program can cause this too. */
  readonly isDoubt?: boolean;
}

interface RunFacts {
  readonly effect: TrapEffect;
  readonly hasSucceeded: boolean;
  readonly ignore: readonly string[];
  /** Both are absent if replab reads no data. */
  readonly start?: Dataset | undefined;
  readonly end?: Dataset | undefined;
}

interface ErasureSite extends TrapSite {
  readonly trapped: Erasure;
  readonly clean: readonly [Erasure, Erasure];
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
  const ignore = new IgnoreList(facts.ignore);
  return [site, ...others].flatMap((one) =>
    isIgnored(one.trapped.commit, ignore) ? [] : (judgeStatement(one, facts) ?? []),
  );
}

/** The keys of a statement differ from use to use, so this takes the last one before the trap, or else the next. */
function pickUse({ run, at }: RunPosition, like: Commit): RunPosition {
  const uses = listPositions(run, 'commit').filter(
    ({ commit }) => nameCommitGroup(commit) === nameCommitGroup(like),
  );
  return { run, at, commit: (uses.findLast((one) => one.at <= at) ?? uses[0])?.commit ?? like };
}

function isIgnored({ tables, writes = [] }: Commit, ignore: IgnoreList): boolean {
  const names = tables.length > 0 ? tables : writes.flatMap(({ keys = [] }) => keys);
  return names.length > 0 && names.every((name) => ignore.covers(name, tables.length > 0));
}

function judgeStatement(site: TrapSite, facts: RunFacts): ErasedWrite | null {
  const { commit } = site.trapped;
  const surplus = findUseSurplus(site);
  const lacks = surplus < 0 && facts.hasSucceeded && !commit.isBlocking;
  const clean = [listErasures(site.clean[0]), listErasures(site.clean[1])] as const;
  const overwritten = facts.hasSucceeded ? findOverwrite(site, surplus, clean[0][0]?.at) : null;
  if (clean.some(({ length }) => length === 0)) return overwritten;
  const own = listErasures(site.trapped);
  const pair = pairErasures(
    facts.hasSucceeded ? own : [...own, endAsErasure(site.trapped, clean[0][0]!, facts.end)],
    clean,
    own.length,
  );
  const eraser = shortenStatement((pair?.clean[0] ?? clean[0][0]!).commit.statement, 60);
  const repeats =
    (pair === null
      ? surplus
      : findSurplus(
          pair.trapped.uses,
          pair.clean.map(({ uses }) => uses),
        )) > 0;
  // A fixture that finds nothing to delete makes no commit, so the next erasure is that of another test.
  const compared =
    pair === null || (lacks && own.length < clean[0].length) ? null : compareBefore(site, pair, facts);
  if (compared?.verdict === 'equal')
    return overwritten ?? (compared.isBlind ? null : { verdict: 'equal', details: [] });
  const isWork = repeats && facts.hasSucceeded && pair !== null && isTakenAsWork(site, pair);
  const isEvident = lacks
    ? !commit.isOpaque
    : repeats && isCumulative(commit) && !isWork && own.length <= clean[0].length;
  const isDoubt = !isEvident || facts.start === undefined;
  if (compared === null || compared.verdict === 'unknown') {
    if (!lacks && (!repeats || onlyErases(commit))) return null;
    const details = [
      describeCount(commit, repeats),
      `replab did not see its data before this removed them: ${eraser}`,
    ];
    return { verdict: 'erased', details: [...details, ...(compared?.differences ?? [])], isDoubt };
  }
  const { verdict, differences, places } = compared;
  const details = [`replab compared the data just before: ${eraser}`, ...differences];
  if ((verdict === 'twice' && repeats && !isWork) || (verdict === 'absent' && lacks))
    return { verdict, details, places };
  return repeats || facts.hasSucceeded ? { verdict: 'erased', details, places, isDoubt } : null;
}

/** A test that fails may end the run before its fixture. */
function endAsErasure(position: RunPosition, { commit }: Erasure, before: Dataset | undefined): Erasure {
  const { run, at } = position;
  return { run, at: run.steps.length, commit, uses: countUses(position), lastUseAt: at, before };
}

/** Chooses the first erasure before which the counts differ, or else the first. `count`: the real ones among `own`. */
function pairErasures(
  own: readonly Erasure[],
  [first, second]: readonly [readonly Erasure[], readonly Erasure[]],
  count: number,
): ErasureSite | null {
  // A program that cleans up after the error, or starts over, has erasures of its own.
  const usual =
    count > first.length
      ? own.filter(({ commit }) => first.some((one) => one.commit.pattern === commit.pattern))
      : own;
  const restarts =
    (usual[0]?.uses ?? 0) > first[0]!.uses
      ? 0
      : Math.max(0, count - own.length + usual.length - first.length);
  const pairs = usual
    .slice(restarts, restarts + Math.min(first.length, second.length))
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

/**
 * A queue or a staging table may hold a row twice, if the program that works it off copes with that. Unlike a fixture, such
 * a program copies from the table, writes more for the second row, or deletes it separately after other writes.
 */
function isTakenAsWork({ trapped: { commit } }: TrapSite, pair: ErasureSite): boolean {
  const { run, at, lastUseAt } = pair.trapped;
  const places = new WrittenPlaces([commit]);
  const elsewhere = listPositions(run, 'commit')
    .filter((one) => one.at > lastUseAt && one.at <= at)
    .flatMap((one) => one.commit.writes ?? [])
    .filter(({ kind }) => kind === 'add' || kind === 'set');
  const copies =
    commit.tables.length > 0 &&
    elsewhere.some(({ pattern }) =>
      places.isNamedIn({ pattern: /\b(?:from|using)\b.*/i.exec(pattern)?.[0] ?? '' }),
    );
  const sendsMore = (erasing: boolean): boolean => {
    const count = (one: Erasure): number =>
      listSent(one.run, one.lastUseAt).filter(
        (sent) => mayChangeData(sent) && (sent.kind === 'erase') === erasing,
      ).length;
    return findSurplus(count(pair.trapped), pair.clean.map(count)) > 0;
  };
  return copies || sendsMore(false) || (elsewhere.length > 0 && sendsMore(true));
}

/** A fixture may also set a row back, or pop a list. That looks like the program's own work, so replab does not stop there. */
function findOverwrite(
  { trapped, clean: [{ run, at, commit }] }: TrapSite,
  surplus: number,
  until = Infinity,
): ErasedWrite | null {
  const mayAdd = isCumulative(commit) || commit.writes?.some(({ kind }) => kind === 'call') === true;
  if (surplus === 0 || commit.isOpaque || commit.isBlocking || (surplus > 0 && !mayAdd)) return null;
  // An UPDATE does not hide a second row.
  const addsRows = commit.writes?.every(
    ({ kind, pattern }) => kind === 'add' && /^(?:insert|copy) (?!.* on conflict)/i.test(pattern),
  );
  const places = new WrittenPlaces([commit]);
  const later = listPositions(run, 'commit').find(
    (one) =>
      one.at > at &&
      one.at < until &&
      (surplus < 0 || one.commit.pattern !== commit.pattern) &&
      one.commit.writes?.some(
        ({ kind, keys }) =>
          kind !== 'add' && !(addsRows && kind === 'set') && places.overlaps(one.commit, keys),
      ),
  );
  if (later === undefined) return null;
  const details = [
    describeCount(trapped.commit, surplus > 0),
    `this later write may have hidden the effect: ${shortenStatement(later.commit.statement, 60)}`,
  ];
  return { verdict: 'erased', details, isDoubt: true };
}

function describeCount({ pattern }: Commit, isMore: boolean): string {
  return `this committed ${isMore ? 'more' : 'less'} often than in the clean runs: ${shortenStatement(pattern, 60)}`;
}
