/**
 * Decides whether a difference in the data shows that a run of a sweep has written more than the clean run, or less.
 * The data alone cannot tell, because a second debit looks like a missing credit. For a balance of 460 in place of 480:
 *
 *     the debit has committed more often than in the clean runs    `more`
 *     a credit has committed less often                            `less`
 *
 * So the number of commits of each statement decides. If that number varies between the clean runs, two weaker signs
 * must agree: the way in which the clean run has moved the value, and whether the trap has lost a reply or a request.
 */
import type { CommitList } from '../../../../model/commit.ts';
import type { Dataset } from '../../../../model/dataset.ts';
import { WrittenTables } from '../../../../statements/written-tables.ts';
import type { DataDifference, FieldChange } from './differences.ts';
import { cancelEqual, type TwoSides } from './items.ts';
import { identifyItem, joinLeaves, type MaskedItem, type MaskedLeaf } from './masks.ts';
import { isAttemptCount, isNewCount } from './recovery.ts';
import { isOneMoreStep, type RepeatedStep } from './repeated-steps.ts';

/** Whether a run did more or less than the clean run. Null: the evidence does not tell. */
export type WriteDirection = 'more' | 'less' | null;

/**
 * The direction that the counts of commits show. Null: the counts are as in the clean runs. Undefined: they tell
 * nothing. Only statements count that have committed equally often in both clean runs.
 */
export function weighCommits(clean: readonly CommitList[], found: CommitList): WriteDirection | undefined {
  if ([...clean, found].some(({ unlisted, unread }) => unlisted + unread.length > 0)) return undefined;
  const [inRun, first, second] = [found, ...clean].map(({ commits }) =>
    Map.groupBy(commits, ({ pattern }) => pattern),
  );
  if (first === undefined) return undefined;

  let hasMore = false;
  let hasLess = false;
  let isAsUsual = true;
  for (const [pattern, commits] of first) {
    const isSteady = second?.get(pattern)?.length === commits.length;
    const surplus = (inRun!.get(pattern)?.length ?? 0) - commits.length;
    if (!isSteady || surplus !== 0) isAsUsual = false;
    if (isSteady && surplus > 0) hasMore = true;
    // A blocking command such as BLPOP may be missing only because its worker stopped just before the last call.
    if (isSteady && surplus < 0 && !commits[0]!.isBlocking) hasLess = true;
  }

  if (hasMore !== hasLess) return hasMore ? 'more' : 'less';
  return isAsUsual ? null : undefined;
}

/** Returns a test of whether a run's missing commits can explain a difference. Each explains only its own tables. */
export function locateLack(
  clean: CommitList | undefined,
  found: CommitList | undefined,
  data: Dataset,
): CommitEvidence['mayLack'] {
  const [lacking] = cancelEqual([clean?.commits ?? [], found?.commits ?? []], ({ pattern, tables }) =>
    [pattern, ...tables].join('\n'),
  );
  const known = new Set(data.tables.map(({ name }) => name));
  return ({ kind, one }) =>
    lacking.some(({ tables, writes, isOpaque, isBlocking }) => {
      // In a sweep of both an SQL database and Redis, a Redis command explains no row.
      if (one.item.kind === 'row' && writes?.length && writes.every(({ keys }) => keys)) return false;
      // A script or a blocking command may write nothing, as the last poll of a worker does. So its lack explains no
      // extra item.
      if (isOpaque || isBlocking) return kind !== 'extra';
      // A commit may name a partition, whose rows the dataset has under another name.
      return tables.length === 0 || tables.some((name) => name === one.item.owner || !known.has(name));
    });
}

/** Returns a test of whether a run's repeated statements can explain a difference: they write its table or key. */
export function locateRepeats(
  clean: CommitList | undefined,
  found: CommitList | undefined,
  data: Dataset,
): CommitEvidence['mayRepeat'] {
  const all = found?.commits ?? [];
  const [added] = cancelEqual([all, clean?.commits ?? []], ({ pattern }) => pattern);
  const extra = new Set(added.map(({ pattern }) => pattern));
  const usual = new Set(clean?.commits.map(({ pattern }) => pattern));
  const repeated = all.filter(({ pattern }) => extra.has(pattern) && usual.has(pattern));

  const known = data.tables.map(({ name }) => name);
  const partitions = repeated.flatMap(({ tables, database }) =>
    tables.filter((name) => !known.includes(name) && !known.includes(`${database}.${name}`)),
  );
  const written = new WrittenTables(repeated);
  // A dataset has the rows of a partition under the parent table. The name of a partition usually begins with that of
  // its parent.
  const mayBeParent = (owner: string): boolean =>
    partitions.some((name) => name.startsWith(owner) || !known.some((one) => name.startsWith(one)));
  return ({ one: { item } }) => written.mayHave(item.owner) || mayBeParent(item.owner);
}

export interface CommitEvidence {
  /** The direction that the commits show (`isSure`), or else the one that the trap makes likely. */
  readonly lean: WriteDirection;
  readonly isSure: boolean;
  mayLack(difference: DataDifference): boolean;
  mayRepeat(difference: DataDifference): boolean;
  /** Whether the difference is a key of `--cache` that only this run has filled. */
  isNewFill(difference: DataDifference): boolean;
}

/**
 * The changes that the clean run made to the data of the start. They show what a repeated or a missing write would look
 * like.
 */
export class CleanChanges {
  /** The texts of the items that the clean run has removed or changed, and of those that it has written. */
  readonly #removed: ReadonlySet<string>;
  readonly #written: ReadonlySet<string>;
  readonly #writtenShapes: ReadonlySet<string>;
  /** The removed or changed items, by their table and primary key. */
  readonly #before: ReadonlyMap<string, readonly MaskedItem[]>;
  /** By table or family of keys: the number of items that the clean run has added. Negative if it has removed more. */
  readonly #growth = new Map<string, number>();

  constructor([removed, written]: TwoSides<MaskedItem>) {
    this.#removed = new Set(removed.map(({ item }) => item.text));
    this.#written = new Set(written.map(({ item }) => item.text));
    this.#writtenShapes = new Set(written.map(withoutNumbers));
    this.#before = Map.groupBy(removed, ({ item }) => identifyItem(item));
    for (const { family } of removed) this.#growth.set(family, (this.#growth.get(family) ?? 0) - 1);
    for (const { family } of written) this.#growth.set(family, (this.#growth.get(family) ?? 0) + 1);
  }

  /** Groups the differences by the direction that each shows. */
  weigh(
    differences: readonly DataDifference[],
    evidence: CommitEvidence,
  ): ReadonlyMap<WriteDirection, readonly DataDifference[]> {
    // A blind retry writes only what the clean run wrote. A new kind of record, such as a refund, or a new counter
    // shows that the program has noticed its error. Such a table or key proves no double write, but the others still
    // can.
    const novel = differences.filter((difference) => this.#isNovel(difference));
    const recovered = new Set(novel.map((difference) => difference.one.item.owner));
    return Map.groupBy(differences, (difference) => {
      if (isAttemptCount(difference) || evidence.isNewFill(difference)) return null;
      const direction = this.#weighOne(difference, evidence);
      return direction === 'more' && recovered.has(difference.one.item.owner) ? null : direction;
    });
  }

  /** The numbers that one of `steps` has moved once more than in the clean run. */
  listRepeatedSteps(
    differences: readonly DataDifference[],
    steps: readonly RepeatedStep[],
  ): readonly DataDifference[] {
    return differences.filter((difference) => {
      if (difference.kind !== 'changed' || isAttemptCount(difference)) return false;
      const expected = readNumber(difference.expected);
      const before = readNumber(this.#findBefore(difference) ?? []);
      return isOneMoreStep(difference, readNumber(difference.found) - expected, expected - before, steps);
    });
  }

  /** The field as it was before the clean run. Undefined if its row is new, or if several rows fit. */
  #findBefore({ clean, field }: FieldChange): readonly MaskedLeaf[] | undefined {
    const [only, rival] = this.#before.get(identifyItem(clean.item)) ?? [];
    return rival === undefined ? only?.leaves.filter((leaf) => leaf.field === field) : undefined;
  }

  #isNovel(difference: DataDifference): boolean {
    return difference.kind === 'extra'
      ? this.#weighData(difference, null, false) === null
      : isNewCount(difference);
  }

  #weighOne(
    difference: DataDifference,
    { lean, isSure, mayLack, mayRepeat }: CommitEvidence,
  ): WriteDirection {
    // Outside the tables of the missing commits, the data alone must show that a write is absent.
    if (isSure && lean === 'less')
      return mayLack(difference) || this.#weighData(difference, null, false) === 'less' ? 'less' : null;

    // A repeated commit counts only for the tables and keys that it writes. For example, a lock that was taken twice
    // does not explain a higher number in another table.
    const direction = this.#weighData(difference, isSure && !mayRepeat(difference) ? null : lean, isSure);
    // The counts show no missing commit, so data that look like less prove nothing: the run may have popped twice.
    return isSure && lean === 'more' && direction === 'less' ? null : direction;
  }

  /** The direction that the data show. `lean` and `isSure` (see `CommitEvidence`) matter only for a changed field. */
  #weighData(difference: DataDifference, lean: WriteDirection, isSure: boolean): WriteDirection {
    const { kind, one } = difference;
    if (kind === 'changed') return this.#weighChange(difference, lean, isSure);

    // An extra item: the run has failed to remove it, or has added a second one like an item of the clean run.
    if (kind === 'extra') {
      if (this.#removed.has(one.item.text)) return 'less';
      return this.#writtenShapes.has(withoutNumbers(one)) ? 'more' : null;
    }

    // A missing item: the run has failed to write it, or has removed one more from a table that shrinks.
    if (this.#written.has(one.item.text)) return 'less';
    return (this.#growth.get(one.family) ?? 0) < 0 ? 'more' : null;
  }

  #weighChange(change: FieldChange, lean: WriteDirection, isSure: boolean): WriteDirection {
    const { clean, found, expected } = change;
    const excess = readNumber(found) - readNumber(expected);
    const isNumeric = !Number.isNaN(excess);
    if (isNumeric && isSure) return lean;
    if (!this.#written.has(clean.item.text)) return null;

    const before = this.#findBefore(change);
    if (isSure && lean === 'more' && before !== undefined && isNextStep(before, expected, found))
      return 'more';
    // The field is still as it was at the start.
    if (joinLeaves(before ?? []) === joinLeaves(found)) return 'less';
    if (!isNumeric && hasGrown(found, expected)) return 'more';
    if (!isNumeric) return lean === 'less' ? 'less' : null;

    const cleanMove = readNumber(expected) - readNumber(before ?? []);
    if (Number.isNaN(cleanMove)) return lean;
    // The number has moved exactly twice as far as in the clean run.
    if (excess === cleanMove) return 'more';
    // A second debit among larger credits looks like a missing credit, so the move must agree with `lean`.
    const byMove = excess * cleanMove > 0 ? 'more' : 'less';
    return byMove === lean ? lean : null;
  }
}

/** The shape of an item. A repeated write may have other numbers, such as the running total in a ledger's next row. */
function withoutNumbers({ item, family, leaves }: MaskedItem): string {
  const hide = (text: string): string => text.replaceAll(/-?(?:\d+(?:\.\d+)?|<id>)/g, '#');
  return (
    item.kind +
    family +
    joinLeaves(leaves.map((leaf) => ({ ...leaf, field: hide(leaf.field), value: hide(leaf.value) })))
  );
}

/** Whether the clean run changed a flag, or a number in a date, interval or array, and this run changed it again. */
function isNextStep(
  before: readonly MaskedLeaf[],
  expected: readonly MaskedLeaf[],
  found: readonly MaskedLeaf[],
): boolean {
  const [foundShape, expectedShape] = [found, expected].map((leaves) =>
    leaves
      .map(({ value }) => value.replaceAll(/^(?:true|false)$|-?\d+(?: (?:day|mon|year)s?)?|<id>/g, '#'))
      .join(),
  );
  return foundShape === expectedShape && before.length > 0 && joinLeaves(before) !== joinLeaves(expected);
}

/** The number in a field, or NaN. PostgreSQL prints the type `money` as `$1,000.00`. */
function readNumber(leaves: readonly MaskedLeaf[]): number {
  const text = leaves.length === 1 ? leaves[0]!.value.replaceAll(/[$,]/g, '') : '';
  return /\d/.test(text) ? Number(text) : NaN;
}

/** Whether an array has one of its elements once more, or a text repeats a piece, as `a,b,b` does in place of `a,b`. */
function hasGrown(found: readonly MaskedLeaf[], expected: readonly MaskedLeaf[]): boolean {
  const known = new Set(expected.map(({ value }) => value));
  if (found.length !== 1 || expected.length !== 1)
    return found.length > expected.length && found.every(({ value }) => known.has(value));

  const [long, short] = [found[0]!.value, expected[0]!.value];
  let same = 0;
  while (same < short.length && long[same] === short[same]) same += 1;
  const piece = long.slice(same, same + long.length - short.length).replaceAll(/^\W|\W$/g, '');
  return (
    long.length > short.length && piece !== '' && long.endsWith(short.slice(same)) && short.includes(piece)
  );
}
