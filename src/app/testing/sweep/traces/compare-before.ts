/**
 * Compares the data of a sweep's runs just before an *erasure*, such as the TRUNCATE of a test fixture. After it, the
 * data would be equal in spite of a bug:
 *
 *     clean runs     INSERT order;                            snapshot: 1 row;  TRUNCATE orders
 *     trapped run    INSERT order (reply lost); INSERT order; snapshot: 2 rows; TRUNCATE orders
 *
 * The result here is `twice`. A `site` is one commit, and a `pair` one erasure, each located in all three runs.
 */
import type { CommitList, TrapEffect } from '../../../../model/commit.ts';
import { addOwners, type Dataset } from '../../../../model/dataset.ts';
import { WrittenTables } from '../../../../statements/written-tables.ts';
import { CleanRuns, type Comparison } from '../datasets/clean-runs.ts';
import type { RandomField } from '../datasets/random-values.ts';
import type { SplitValue } from '../datasets/split-values.ts';
import { listErasures, type Erasure, type ErasureSite } from './erasures.ts';
import { listRepeatedSteps, onlyOverwrites } from './repeats.ts';
import { listPositions, nameCommitGroup, type TrapSite } from './traced-run.ts';

/** What the rules know about a trapped run, besides its trace. */
export interface RunFacts {
  readonly effect: TrapEffect;
  readonly hasSucceeded: boolean;
  readonly ignore: readonly string[];
  readonly cache?: readonly string[];
  /** The program also uses another store, whose writes this trace lacks. */
  readonly hasOtherStore?: boolean;
  /** The trap has fired in another store, and the first commit that differs in this trace stands in for it. */
  readonly isStandIn?: boolean;
  /** The data before and after the run. Both are absent if replab reads no data. */
  readonly start?: Dataset | undefined;
  readonly end?: Dataset | undefined;
  /** The fields whose values differ between the clean runs at their end. */
  readonly randomFields?: readonly RandomField[] | undefined;
}

/** The number of tests in which to look for random columns. That many show nearly all that a suite fills at random. */
const testsToLearnFrom = 12;

/**
 * Compares the trapped run with the clean runs, by their snapshots from just before the erasure `pair`. It covers only
 * the tables or keys of the site's statement, because a parallel test worker may be in the middle of another test. Null
 * if a run has no snapshot of them. `isBlind`: the comparison sees nothing that the clean runs have changed.
 */
export function compareBefore(
  site: TrapSite,
  pair: ErasureSite,
  { start, ignore, cache, effect }: RunFacts,
): (Comparison & { readonly isBlind: boolean }) | null {
  const erasures = [pair.trapped, ...pair.clean];
  const [found, first, second] = erasures.map((erasure) => start && completeSnapshot(erasure, start));
  if (!start || !found || !first || !second) return null;

  // Later uses of the statement may write other keys.
  const written = new WrittenTables();
  for (const [index, { run, at, commit }] of [site.trapped, ...site.clean].entries()) {
    written.add(commit);
    for (const later of listPositions(run, 'commit')) {
      const isBetween = later.at > at && later.at < erasures[index]!.at;
      if (isBetween && nameCommitGroup(later.commit) === nameCommitGroup(commit)) written.add(later.commit);
    }
  }

  // A commit may name only a partition, and then no snapshot has read its rows.
  const hasWrittenTable = ({ tables, unread }: Dataset): boolean =>
    [...tables, ...unread].some(({ name }) => written.mayHave(name));
  if (site.trapped.commit.tables.length > 0 && ![found, first].some(hasWrittenTable)) return null;

  const clean = new CleanRuns({
    start,
    ends: [first, second],
    commits: pair.clean.map(listBlankCommits),
    ignore,
    cache,
    only: (name) => written.mayHave(name),
  });
  if (clean.doubts.length > 0)
    return { verdict: 'unknown', differences: clean.doubts, count: clean.doubts.length, isBlind: true };
  return {
    ...clean.compare(found, effect, {
      ...listBlankCommits(pair.trapped),
      onlyOverwrites: onlyOverwrites(site),
      repeatedSteps: listRepeatedSteps(site),
    }),
    isBlind: clean.isBlind,
  };
}

/** One blank commit for each use of the statement before an erasure. The comparison needs only their number. */
function listBlankCommits({ uses }: Erasure): CommitList {
  const blank = { statement: '', pattern: '', statements: [], tables: [] };
  return { commits: Array.from({ length: uses }, () => ({ ...blank })), unlisted: 0, unread: [] };
}

/**
 * Looks for a random value that two columns share in the clean runs, but not in this run. One of the columns must be in
 * the tables of the trapped commit, because another worker may be in the middle of its test.
 */
export function findSplitBefore(
  { trapped }: TrapSite,
  pair: ErasureSite,
  { start, ignore, cache }: RunFacts,
): SplitValue | undefined {
  const [found, first, second] = [pair.trapped, ...pair.clean].map(
    (erasure) => start && completeSnapshot(erasure, start),
  );
  if (!start || !found || !first || !second) return undefined;
  const written = new WrittenTables([trapped.commit]);
  const clean = new CleanRuns({ start, ends: [first, second], ignore, cache });
  return clean.findSplit(found, (owner) => written.mayHave(owner));
}

/** Like `compareBefore`, but it also hides the columns that differ between the clean runs in other tests. */
export function compareWithoutRandom(site: TrapSite, pair: ErasureSite, facts: RunFacts): Comparison | null {
  const compared = compareBefore(site, pair, facts);
  // On Redis, a name such as `user:*` would also hide other keys with that start.
  if (compared?.places === undefined || site.trapped.commit.tables.length === 0) return compared;

  // Learn from the first erasures of the whole run, and not only from those after the trap.
  const fromStart = {
    ...site,
    clean: [
      { ...site.clean[0], at: -1 },
      { ...site.clean[1], at: -1 },
    ],
  } as const;
  const randomColumns: string[] = [];
  for (const { leftOut, randomValues } of learnBeforeErasures(fromStart, facts, testsToLearnFrom)) {
    for (const { name, reason } of leftOut) {
      // The comparison has already masked a field with long random values, if the field is random in this test.
      if (reason === 'varies' && !randomValues.hasUniqueDraws(name)) randomColumns.push(name);
    }
  }
  if (randomColumns.length === 0) return compared;
  return compareBefore(site, pair, { ...facts, ignore: [...facts.ignore, ...randomColumns] });
}

/** Learns what is random: it compares the two clean runs before each of the next `max` erasures of a site's tables. */
export function learnBeforeErasures(
  { clean }: TrapSite,
  { start, ignore }: RunFacts,
  max: number,
): readonly CleanRuns[] {
  const [first, second] = clean.map((position) => listErasures(position));
  if (start === undefined || first!.length !== second!.length) return [];
  const written = new WrittenTables(clean.map(({ commit }) => commit));
  return first!.slice(0, max).flatMap(({ before }, at) => {
    const other = second![at]!.before;
    if (!before || !other) return [];
    const learned = new CleanRuns({
      start,
      ends: [before, other],
      ignore,
      only: (name) => written.mayHave(name),
    });
    return learned.doubts.length === 0 ? learned : [];
  });
}

/**
 * A snapshot has only the tables and keys that its run has written, and another run may have written others. So this
 * adds the unwritten ones, as they were at the `start`.
 */
function completeSnapshot({ run, at, before }: Erasure, start: Dataset): Dataset | undefined {
  if (before === undefined) return undefined;
  const written = new WrittenTables(
    listPositions(run, 'commit').flatMap((position) => (position.at < at ? position.commit : [])),
  );
  const inSnapshot = new Set([...before.tables, ...before.keys].map(({ name }) => name));
  return addOwners(before, start, (name) => !inSnapshot.has(name) && !written.mayHave(name));
}
