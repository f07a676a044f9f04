/**
 * Sets of GTIDs, by which MySQL says which transactions a server has. A GTID is the UUID of the server that wrote the
 * transaction, perhaps a tag, and a number.
 *
 * Example, with A and B for two UUIDs: `A:1-5:7,B:3` has seven transactions. Without those of `A:1-6`, it is `A:7,B:3`.
 */

type Range = readonly [first: number, last: number];

/** By `UUID` or `UUID:TAG`: ranges in ascending order, which do not touch each other. No list is empty. */
export type GtidSet = ReadonlyMap<string, readonly Range[]>;

/** The union of texts such as `UUID:1-5:7,UUID:tag:3`. It also reads `gtid_owned`, which adds `#THREAD` to each. */
export function parseGtidSet(...texts: readonly unknown[]): GtidSet {
  const set = new Map<string, Range[]>();
  for (const [, uuid, suffix] of texts.join().matchAll(/([\da-f-]{36})((?::[\w#-]+)+)/g)) {
    let origin = uuid!;
    // Each part is a range, or a tag that applies to the ranges after it.
    for (const part of suffix!.slice(1).split(':')) {
      const [, first, last = first] = /^(\d+)(?:-(\d+))?/.exec(part) ?? [];
      if (first === undefined) origin = `${uuid}:${part}`;
      else set.set(origin, [...(set.get(origin) ?? []), [Number(first), Number(last)]]);
    }
  }
  return new Map([...set].map(([origin, ranges]) => [origin, joinRanges(ranges)]));
}

/** Sorts the ranges, and merges those that overlap or touch. */
function joinRanges(ranges: readonly Range[]): readonly Range[] {
  const joined: [number, number][] = [];
  for (const [first, last] of ranges.toSorted((a, b) => a[0] - b[0])) {
    const before = joined.at(-1);
    if (before !== undefined && first <= before[1] + 1) before[1] = Math.max(before[1], last);
    else joined.push([first, last]);
  }
  return joined;
}

export function formatGtidSet(set: GtidSet): string {
  const formatRange = ([first, last]: Range): string => (first === last ? `${first}` : `${first}-${last}`);
  return [...set].map(([origin, ranges]) => [origin, ...ranges.map(formatRange)].join(':')).join(',');
}

export function countGtids(set: GtidSet): number {
  return [...set.values()].flat().reduce((sum, [first, last]) => sum + last - first + 1, 0);
}

/** The transactions of `set` that `other` lacks. */
export function subtractGtids(set: GtidSet, other: GtidSet): GtidSet {
  const left = [...set].map(([origin, ranges]): [string, readonly Range[]] => [
    origin,
    (other.get(origin) ?? []).reduce(cutRange, ranges),
  ]);
  return new Map(left.filter(([, ranges]) => ranges.length > 0));
}

/** Removes `from` to `to`. Of each range, the parts before and after that remain, unless they are empty. */
function cutRange(ranges: readonly Range[], [from, to]: Range): readonly Range[] {
  return ranges
    .flatMap(([first, last]): readonly Range[] => [
      [first, Math.min(last, from - 1)],
      [Math.max(first, to + 1), last],
    ])
    .filter(([first, last]) => first <= last);
}

/** Divides a set into the transactions of one server, with any tag, and those of all others. */
export function splitGtids(set: GtidSet, uuid: string): Readonly<Record<'own' | 'others', GtidSet>> {
  const pick = (isOwn: boolean): GtidSet =>
    new Map([...set].filter(([origin]) => origin.startsWith(uuid) === isOwn));
  return { own: pick(true), others: pick(false) };
}
