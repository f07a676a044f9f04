/**
 * A million rows take ten times more memory as objects than as text. So a long list stays in pages of JSON lines, and its
 * values exist only while a loop visits them. Lists with mostly the same values also share most of their pages, and a
 * comparison does not open those.
 */
import { hash48 } from './hash.ts';

export interface Page {
  readonly length: number;
  /** The JSON of each value. */
  readLines(): readonly string[];
}

/** A list of plain JSON values. An array is such a list too, and counts as one page. */
export interface Paged<T> extends Iterable<T> {
  readonly length: number;
  readonly pages?: readonly Page[];
}

export function joinPages<T>(pages: readonly Page[]): Paged<T> {
  return {
    pages,
    length: pages.reduce((sum, { length }) => sum + length, 0),
    *[Symbol.iterator]() {
      for (const page of pages) for (const line of page.readLines()) yield JSON.parse(line) as T;
    },
  };
}

/** Maps one value at a time, and leaves out those for which `pick` returns undefined. */
export function* pickEach<T, U>(values: Iterable<T>, pick: (value: T) => U | undefined): Generator<U> {
  for (const value of values) {
    const picked = pick(value);
    if (picked !== undefined) yield picked;
  }
}

function listPages(list: Paged<unknown>): readonly Page[] {
  return (
    list.pages ?? [
      { length: list.length, readLines: () => Array.from(list, (value) => JSON.stringify(value)) },
    ]
  );
}

/** All values of `first`, and then those of `second` that `keeps` accepts. A page that loses no value stays shared. */
export function appendKept<T>(first: Paged<T>, second: Paged<T>, keeps: (value: T) => boolean): Paged<T> {
  const lost = new Set<number>();
  Iterator.from(second).forEach((value, at) => keeps(value) || lost.add(at));
  return joinPages([...listPages(first), ...dropAt(second, lost)]);
}

/** The pages of a list without the values at these indexes. It opens none, and a page that loses no value stays shared. */
export function dropAt(list: Paged<unknown>, indexes: ReadonlySet<number>): readonly Page[] {
  let end = 0;
  return listPages(list).map((page): Page => {
    const start = end;
    let length = 0;
    for (; end < start + page.length; end += 1) if (!indexes.has(end)) length += 1;
    if (length === page.length) return page;
    return { length, readLines: () => page.readLines().filter((_, at) => !indexes.has(start + at)) };
  });
}

type Sides<T> = readonly [T, T];

export function dropSharedPages<T>(left: Paged<T>, right: Paged<T>): Sides<Paged<T>> {
  const [one, other] = [listPages(left), listPages(right)];
  return [joinPages(subtractPages(one, other)), joinPages(subtractPages(other, one))];
}

interface DropOptions {
  /** No list has a value twice, so the shared pages need no search for further copies. */
  readonly areUnique?: boolean;
  /** The number of lines that may wait for their twin at a time. */
  readonly maxOpen?: number;
}

/** Leaves out the values that both lists have equally often. Of all others, it keeps each copy, in the order of its list. */
export function dropCommon<T>(
  left: Paged<T>,
  right: Paged<T>,
  { areUnique = false, maxOpen = 100_000 }: DropOptions = {},
): Sides<readonly T[]> {
  if (left === right) return [[], []];
  const all = [listPages(left), listPages(right)] as const;
  const own = [subtractPages(all[0], all[1]), subtractPages(all[1], all[0])] as const;
  // Lists in quite different orders leave too many lines open. They then take several rounds, each for a part of the lines.
  const rounds = Math.ceil(Math.max(left.length, right.length) / maxOpen);
  const unequal = new Set(
    findUnequal(own, () => true, maxOpen) ??
      Array.from({ length: rounds }, (_, round) =>
        findUnequal(own, (line) => hash48(line) % rounds === round, Infinity)!,
      ).flat(),
  );
  return pickLines(areUnique ? own : all, unequal);
}

/** Like `dropCommon`, but null as soon as more than `maxOpen` values lack their twin. */
export function tryDropCommon<T>(
  left: Paged<T>,
  right: Paged<T>,
  maxOpen: number,
): Sides<readonly T[]> | null {
  const all = [listPages(left), listPages(right)] as const;
  const unequal = findUnequal(all, () => true, maxOpen);
  return unequal && pickLines(all, new Set(unequal));
}

function pickLines<T>(sides: Sides<readonly Page[]>, lines: ReadonlySet<string>): Sides<readonly T[]> {
  if (lines.size === 0) return [[], []];
  const pick = (pages: readonly Page[]): readonly T[] =>
    pages.flatMap((page) =>
      page
        .readLines()
        .filter((line) => lines.has(line))
        .map((line) => JSON.parse(line) as T),
    );
  return [pick(sides[0]), pick(sides[1])];
}

/** A list may have the same page several times. */
function subtractPages(pages: readonly Page[], others: readonly Page[]): readonly Page[] {
  const open = Map.groupBy(others, (page) => page);
  return pages.filter((page) => open.get(page)?.pop() === undefined);
}

/**
 * Reads on in one side until a page ends with a line that the other side has not shown yet, so that a line soon meets its
 * twin. Null if more than `maxOpen` lines wait.
 */
function findUnequal(
  sides: Sides<readonly Page[]>,
  counts: (line: string) => boolean,
  maxOpen: number,
): readonly string[] | null {
  const surplus = new Map<string, number>();
  let [left, right, isLeft] = [0, 0, true];
  while (left < sides[0].length || right < sides[1].length) {
    isLeft = right === sides[1].length || (left < sides[0].length && isLeft);
    const [page, step] = isLeft ? [sides[0][left++]!, 1] : [sides[1][right++]!, -1];
    let isAhead = true;
    for (const line of page.readLines().filter(counts)) {
      const sum = (surplus.get(line) ?? 0) + step;
      if (sum === 0) surplus.delete(line);
      else surplus.set(line, sum);
      isAhead = sum * step > 0;
    }
    if (isAhead) isLeft = !isLeft;
    if (surplus.size > maxOpen) return null;
  }
  return [...surplus.keys()];
}
