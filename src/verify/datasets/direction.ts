import type { CommitList } from '../../model/commit.ts';
import type { Dataset } from '../../model/dataset.ts';
import { WrittenTables } from '../../statements/written-tables.ts';
import type { DataDifference, FieldChange } from './differences.ts';
import { cancelEqual, type TwoSides } from './items.ts';
import { identifyItem, joinLeaves, type MaskedItem, type MaskedLeaf } from './masks.ts';
import { isAttemptCount, isNewCount } from './recovery.ts';
import { isOneMoreStep, type RepeatedStep } from './repeated-steps.ts';

/** Whether a run did more or less than the clean run. Null: the evidence does not tell. */
export type WriteDirection = 'more' | 'less' | null;

/** Only statements count that committed equally often in both clean runs. Undefined: the lists tell nothing. */
export function weighCommits(clean: readonly CommitList[], found: CommitList): WriteDirection | undefined {
  if ([...clean, found].some(({ unlisted, unread }) => unlisted + unread.length > 0)) return undefined;
  const [now, first, second] = [found, ...clean].map(({ commits }) =>
    Map.groupBy(commits, ({ pattern }) => pattern),
  );
  if (first === undefined) return undefined;
  const steady = [...first].filter(([pattern, { length }]) => second?.get(pattern)?.length === length);
  const surplus = steady.map(([pattern, { length }]) => (now!.get(pattern)?.length ?? 0) - length);
  const hasMore = surplus.some((one) => one > 0);
  // A worker that waits for data may stop just before its last pop.
  const hasLess = surplus.some((one, at) => one < 0 && !steady[at]![1][0]!.isBlocking);
  if (hasMore !== hasLess) return hasMore ? 'more' : 'less';
  return surplus.some((one) => one !== 0) || steady.length < first.size ? undefined : null;
}

/** Returns a test whether the commits that a run lacks can explain a difference. */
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
      // With two stores, a command of Redis explains no row.
      if (one.item.kind === 'row' && writes?.length && writes.every(({ keys }) => keys)) return false;
      // The last poll of a worker may write nothing, and it leaves a signal behind if it does not come.
      if (isOpaque || isBlocking) return kind !== 'extra';
      // A commit may name a partition, whose rows the dataset has under another name.
      return tables.length === 0 || tables.some((name) => name === one.item.owner || !known.has(name));
    });
}

/** Returns a test whether the statements that a run has repeated can explain a difference. */
export function locateRepeats(
  clean: CommitList | undefined,
  found: CommitList | undefined,
  data: Dataset,
): CommitEvidence['mayRepeat'] {
  const all = found?.commits ?? [];
  const extra = new Set(
    cancelEqual([all, clean?.commits ?? []], ({ pattern }) => pattern)[0].map(({ pattern }) => pattern),
  );
  const usual = new Set(clean?.commits.map(({ pattern }) => pattern));
  const repeated = all.filter(({ pattern }) => extra.has(pattern) && usual.has(pattern));
  const known = data.tables.map(({ name }) => name);
  const partitions = repeated.flatMap(({ tables, database }) =>
    tables.filter((name) => !known.includes(name) && !known.includes(`${database}.${name}`)),
  );
  const written = new WrittenTables(repeated);
  // A dataset has the rows of a partition under its parent, with whose name that of the partition mostly begins.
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
  isNewFill(difference: DataDifference): boolean;
}

/** Weighs differences against the changes that the clean run made to the start. */
export class CleanChanges {
  readonly #removed: ReadonlySet<string>;
  readonly #written: ReadonlySet<string>;
  readonly #writtenShapes: ReadonlySet<string>;
  readonly #before: ReadonlyMap<string, readonly MaskedItem[]>;
  readonly #growth = new Map<string, number>();

  constructor([removed, written]: TwoSides<MaskedItem>) {
    this.#removed = new Set(removed.map(({ item }) => item.text));
    this.#written = new Set(written.map(({ item }) => item.text));
    this.#writtenShapes = new Set(written.map(withoutNumbers));
    this.#before = Map.groupBy(removed, ({ item }) => identifyItem(item));
    for (const [step, side] of [
      [-1, removed],
      [1, written],
    ] as const)
      for (const { family } of side) this.#growth.set(family, (this.#growth.get(family) ?? 0) + step);
  }

  weigh(
    differences: readonly DataDifference[],
    evidence: CommitEvidence,
  ): ReadonlyMap<WriteDirection, readonly DataDifference[]> {
    // A blind retry writes only what the clean run wrote. A refund or a new kind of event shows that the program has noticed.
    const noticed = new Set(differences.filter((one) => this.#isNovel(one)).map(({ one }) => one.item.owner));
    return Map.groupBy(differences, (difference) => {
      if (isAttemptCount(difference) || evidence.isNewFill(difference)) return null;
      const direction = this.#weighOne(difference, evidence);
      return direction === 'more' && noticed.has(difference.one.item.owner) ? null : direction;
    });
  }

  /** The numbers that one of `steps` has moved once more than in the clean run. */
  listRepeatedSteps(
    differences: readonly DataDifference[],
    steps: readonly RepeatedStep[],
  ): readonly DataDifference[] {
    return differences.filter((difference) => {
      if (difference.kind !== 'changed' || isAttemptCount(difference)) return false;
      const then = readNumber(difference.expected);
      const before = readNumber(this.#findBefore(difference) ?? []);
      return isOneMoreStep(difference, readNumber(difference.found) - then, then - before, steps);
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
    if (isSure && lean === 'less')
      return mayLack(difference) || this.#weighData(difference, null, false) === 'less' ? 'less' : null;
    // A lock that was taken twice does not explain a higher number in another table.
    const own = this.#weighData(difference, isSure && !mayRepeat(difference) ? null : lean, isSure);
    // A run that has made all commits lacks none. It may have popped twice.
    return isSure && lean === 'more' && own === 'less' ? null : own;
  }

  #weighData(difference: DataDifference, lean: WriteDirection, isSure: boolean): WriteDirection {
    const { kind, one } = difference;
    if (kind === 'changed') return this.#weighChange(difference, lean, isSure);
    if (kind === 'extra') {
      if (this.#removed.has(one.item.text)) return 'less';
      return this.#writtenShapes.has(withoutNumbers(one)) ? 'more' : null;
    }
    if (this.#written.has(one.item.text)) return 'less';
    return (this.#growth.get(one.family) ?? 0) < 0 ? 'more' : null;
  }

  #weighChange(change: FieldChange, lean: WriteDirection, isSure: boolean): WriteDirection {
    const { clean, found, expected } = change;
    const [now, then] = [readNumber(found), readNumber(expected)];
    const isNumeric = !Number.isNaN(now - then);
    if (isNumeric && isSure) return lean;
    if (!this.#written.has(clean.item.text)) return null;
    const before = this.#findBefore(change);
    if (isSure && lean === 'more' && before !== undefined && isNextStep(before, expected, found))
      return 'more';
    if (joinLeaves(before ?? []) === joinLeaves(found)) return 'less';
    if (!isNumeric) return hasGrown(found, expected) ? 'more' : lean === 'less' ? 'less' : null;
    const step = then - readNumber(before ?? []);
    if (Number.isNaN(step)) return lean;
    if (now - then === step) return 'more';
    // A second debit among larger credits looks like a missing credit.
    return ((now - then) * step > 0 ? 'more' : 'less') === lean ? lean : null;
  }
}

/** The second row of a ledger has another running total. */
function withoutNumbers({ item, family, leaves }: MaskedItem): string {
  const hide = (text: string): string => text.replaceAll(/-?(?:\d+(?:\.\d+)?|<id>)/g, '#');
  return (
    item.kind +
    family +
    joinLeaves(leaves.map((leaf) => ({ ...leaf, field: hide(leaf.field), value: hide(leaf.value) })))
  );
}

/** The clean run has changed a flag, or a number in a date, an interval or an array, and this run has changed it again. */
function isNextStep(
  before: readonly MaskedLeaf[],
  expected: readonly MaskedLeaf[],
  found: readonly MaskedLeaf[],
): boolean {
  const [now, then] = [found, expected].map((leaves) =>
    leaves
      .map(({ value }) => value.replaceAll(/^(?:true|false)$|-?\d+(?: (?:day|mon|year)s?)?|<id>/g, '#'))
      .join(),
  );
  return now === then && before.length > 0 && joinLeaves(before) !== joinLeaves(expected);
}

/** PostgreSQL prints the type `money` as `$1,000.00`. */
function readNumber(leaves: readonly MaskedLeaf[]): number {
  const text = leaves.length === 1 ? leaves[0]!.value.replaceAll(/[$,]/g, '') : '';
  return /\d/.test(text) ? Number(text) : NaN;
}

/** True if an array has an element once more, or a text repeats a piece. */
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
