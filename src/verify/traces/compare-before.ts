import type { TrapEffect } from '../../model/commit.ts';
import { addOwners, type Dataset } from '../../model/dataset.ts';
import { WrittenTables } from '../../statements/written-tables.ts';
import { CleanRuns, type Comparison } from '../datasets/clean-runs.ts';
import type { RandomField } from '../datasets/random-values.ts';
import type { SplitValue } from '../datasets/split-values.ts';
import { listErasures, type Erasure, type ErasureSite } from './erasures.ts';
import { listRepeatedSteps, onlyOverwrites } from './repeats.ts';
import { listPositions, nameCommitGroup, type TrapSite } from './traced-run.ts';

export interface RunFacts {
  readonly effect: TrapEffect;
  readonly hasSucceeded: boolean;
  readonly ignore: readonly string[];
  readonly cache?: readonly string[];
  /** The program also uses another store, whose writes this trace lacks. */
  readonly hasOtherStore?: boolean;
  /** The trap has fired in another store: see `other-store.ts`. */
  readonly isStandIn?: boolean;
  /** Both are absent if replab reads no data. */
  readonly start?: Dataset | undefined;
  readonly end?: Dataset | undefined;
  /** Those of the data that the clean runs leave. */
  readonly randomFields?: readonly RandomField[] | undefined;
}

/** So many tests show nearly each column that a factory fills at random. */
const testsToLearnFrom = 12;

/** Compares the tables of a statement just before an erasure. Null if a run has no snapshot of them. */
export function compareBefore(
  site: TrapSite,
  pair: ErasureSite,
  { start, ignore, cache, effect }: RunFacts,
): (Comparison & { readonly isBlind: boolean }) | null {
  const erasures = [pair.trapped, ...pair.clean];
  const [found, first, second] = erasures.map((one) => start && completeSnapshot(one, start));
  if (!start || !found || !first || !second) return null;
  const written = new WrittenTables();
  const [own, ...commits] = [site.trapped, ...site.clean].map(({ run, at, commit }, index) => {
    const { at: end, uses } = erasures[index]!;
    written.add(commit);
    for (const one of listPositions(run, 'commit'))
      if (one.at > at && one.at < end && nameCommitGroup(one.commit) === nameCommitGroup(commit))
        written.add(one.commit);
    // The comparison needs only the counts, and sees no other tables than those of the statement.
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
  // A commit may name only a partition, and then no snapshot has read its rows.
  if (
    site.trapped.commit.tables.length > 0 &&
    ![found, first].some(({ tables, unread }) =>
      [...tables, ...unread].some(({ name }) => written.mayHave(name)),
    )
  )
    return null;
  const clean = new CleanRuns({
    start,
    ends: [first, second],
    commits,
    ignore,
    cache,
    only: (name) => written.mayHave(name),
  });
  if (clean.doubts.length > 0)
    return { verdict: 'unknown', differences: clean.doubts, count: clean.doubts.length, isBlind: true };
  return {
    ...clean.compare(found, effect, {
      ...own!,
      onlyOverwrites: onlyOverwrites(site),
      repeatedSteps: listRepeatedSteps(site),
    }),
    isBlind: clean.isBlind,
  };
}

/** A fixture removes a split value too. Another worker may be in the middle of its test, so one end must be in the commit's tables. */
export function findSplitBefore(
  { trapped }: TrapSite,
  pair: ErasureSite,
  { start, ignore, cache }: RunFacts,
): SplitValue | undefined {
  const [found, first, second] = [pair.trapped, ...pair.clean].map(
    (one) => start && completeSnapshot(one, start),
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
  const fromStart = {
    ...site,
    clean: [
      { ...site.clean[0], at: -1 },
      { ...site.clean[1], at: -1 },
    ],
  } as const;
  // The comparison has masked a field with long draws itself, if the field is random in this test.
  const random = learnBeforeErasures(fromStart, facts, testsToLearnFrom).flatMap(
    ({ leftOut, randomValues }) =>
      leftOut.flatMap(({ name, reason }) =>
        reason === 'varies' && !randomValues.hasUniqueDraws(name) ? name : [],
      ),
  );
  return random.length === 0
    ? compared
    : compareBefore(site, pair, { ...facts, ignore: [...facts.ignore, ...random] });
}

/** Compares the two clean runs before each of the next `max` erasures of a statement's tables. */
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

/** A snapshot reads only what its run has written, but another run may have written more. The rest is as at the start. */
function completeSnapshot({ run, at, before }: Erasure, start: Dataset): Dataset | undefined {
  if (before === undefined) return undefined;
  const written = new WrittenTables(
    listPositions(run, 'commit').flatMap((one) => (one.at < at ? one.commit : [])),
  );
  const seen = new Set([...before.tables, ...before.keys].map(({ name }) => name));
  return addOwners(before, start, (name) => !seen.has(name) && !written.mayHave(name));
}
