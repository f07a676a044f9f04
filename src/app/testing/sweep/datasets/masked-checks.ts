/**
 * Looks behind the masks of a sweep's comparison. The masks hide times, new ids, TTLs and the order of lists, and a run
 * that repeats or lacks a commit may differ only there:
 *
 *     paid_until is 30 days later than after the clean run    the passing of time cannot explain that
 *     token still has its value from before the run           the clean run has replaced it
 *     the list `queue` has its members in another order       possible evidence, but no proof
 *
 * `found` is from the run with the fault, `expected` from a clean run, and a *leaf* is one value of a row or key.
 */
import { pickEach } from '../../../../lib/paged.ts';
import type { DataKey, Dataset } from '../../../../model/dataset.ts';
import type { CacheKeys } from './cache-keys.ts';
import { isStampedBetween, minuteMs, outrunsClock, type ClockSpan } from './clock.ts';
import { showName } from './differences.ts';
import type { IgnoreList } from './ignore-list.ts';
import { cancelEqual, type DataItems, type TwoSides } from './items.ts';
import { expiresSoon, type DataMasks, type MaskedItem, type MaskedLeaf } from './masks.ts';
import { mayRetryStamp } from './recovery.ts';
import { findNewIds } from './sequences.ts';
import { readTimeMs, timeMark } from './text-mask.ts';

export interface HiddenChange {
  /** As `--ignore` takes it. */
  readonly location: string;
  readonly sentence: string;
  /** False if concurrent requests or a slow run can cause it too. */
  readonly isProof: boolean;
}

export class MaskedChecks {
  /** The fields to which the clean run gives new values, hidden or not. */
  readonly writtenFields: ReadonlySet<string>;
  readonly #start: DataItems;
  readonly #ends: readonly [DataItems, DataItems];
  readonly #masks: DataMasks;
  readonly #ignore: IgnoreList;
  readonly #cache: CacheKeys;
  /** By field: the values of the start, in the items that the clean run has changed. */
  readonly #replaced: ReadonlyMap<string, readonly MaskedLeaf[]>;
  /** The locations in which these checks find a change even between the two clean runs. */
  readonly #unsteady: ReadonlySet<string>;

  constructor(
    start: DataItems,
    ends: readonly [DataItems, DataItems],
    masks: DataMasks,
    ignore: IgnoreList,
    cache: CacheKeys,
  ) {
    this.#start = start;
    this.#ends = ends;
    this.#masks = masks;
    this.#ignore = ignore;
    this.#cache = cache;

    const [before, after] = masks.maskUnequal(start.contrast(ends[0]));
    this.#replaced = groupLeaves(before);
    const [, written] = cancelEqual(
      [before.flatMap(({ leaves }) => leaves), after.flatMap(({ leaves }) => leaves)],
      ({ name, original }) => `${name}\n${original}`,
    );
    this.writtenFields = new Set(written.map(({ name }) => name));
    this.#unsteady = new Set(this.#compare(ends[1], ends[0], true).map(({ location }) => location));
  }

  /** Takes a run that is equal under the masks. A change counts only where the clean runs agree. */
  list(run: DataItems, lacksCommit: boolean): readonly HiddenChange[] {
    return this.#compare(run, this.#ends[0], lacksCommit).filter(
      ({ location }) => !this.#unsteady.has(location),
    );
  }

  /** The times between which the clock can have moved the values of a run. */
  spanUntil({ readAtMs }: Dataset): ClockSpan {
    return { startMs: this.#start.data.readAtMs, cleanMs: this.#ends[1].data.readAtMs, endMs: readAtMs };
  }

  #compare(run: DataItems, clean: DataItems, lacksCommit: boolean): readonly HiddenChange[] {
    return [
      ...this.#compareFields(run, clean, lacksCommit),
      ...this.#compareKeys(run.data, clean.data, lacksCommit),
    ];
  }

  *#compareFields(run: DataItems, clean: DataItems, lacksCommit: boolean): Iterable<HiddenChange> {
    const { shifted } = findNewIds(this.#start.data, clean.data, run.data);
    const sides = this.#masks.maskUnequal(run.contrast(clean), shifted, this.spanUntil(run.data));
    const [inRun, inClean] = sides.map(groupLeaves);
    for (const [name, runLeaves] of inRun!) {
      const cleanLeaves = inClean!.get(name) ?? [];
      const [found, expected] = cancelEqual([runLeaves, cleanLeaves], ({ original }) => original);
      if (found.length === 0 || found.length !== expected.length) continue;

      const oldValues = new Set(this.#replaced.get(name)?.map(({ original }) => original));
      const unchanged = found.find(({ value, original }) => value !== original && oldValues.has(original));
      const movedTime = this.#findMovedTime([runLeaves, cleanLeaves], run.data, lacksCommit);
      if (lacksCommit && unchanged !== undefined) {
        yield noteChange(name, `is still '${showName(unchanged.original)}'; the clean run changed it`, true);
      } else if (movedTime !== null) {
        yield noteChange(name, movedTime, true);
      } else if (listNumbers(runLeaves) !== listNumbers(cleanLeaves)) {
        // If requests had only swapped their ids, both runs would have the same numbers in this field. Here they
        // differ, as `level 1` and `level 2` do.
        yield noteChange(name, describeValues(found[0]!, expected[0]!));
      }
    }

    // A missing commit may only have changed the order of an array.
    if (!lacksCommit) return;
    const [reordered] = cancelEqual([listArrays(sides[0]), listArrays(sides[1])], (leaves) =>
      JSON.stringify(leaves.map(({ name, value }) => [name, value])),
    );
    for (const name of new Set(reordered.map((leaves) => leaves[0]!.name)))
      yield noteChange(name, otherOrder);
  }

  /** Checks the order of members, and the TTLs. */
  *#compareKeys(run: Dataset, clean: Dataset, lacksCommit: boolean): Iterable<HiddenChange> {
    const inRun = this.#groupKeys(run);
    const inClean = this.#groupKeys(clean);
    const names = new Set(Array.from(inClean.values(), ([key]) => key!.name));
    const oldKeys = new Map<string, DataKey>();
    if (names.size > 0)
      for (const key of this.#start.data.keys) if (names.has(key.name)) oldKeys.set(key.name, key);

    for (const [name, keys] of inClean) {
      const expected = keys[0]!;
      const found = inRun.get(name)?.[0];
      const old = oldKeys.get(expected.name);
      const isOnlyKey = keys.length === 1;

      if (isOnlyKey && isReordered(found, expected)) {
        // A retry may overtake other new members, but it does not move those of the start.
        const isSuspect = lacksCommit || isReordered(old, expected) || isReordered(old, found);
        if (isSuspect) yield noteChange(name, otherOrder);
      }

      if (!lacksCommit || expected.expiresAtMs === undefined) continue;
      const wasNeverSeen = found === undefined && old === undefined;
      if (wasNeverSeen && expiresSoon(expected, clean) && !this.#cache.has(expected.name))
        yield noteChange(name, 'is absent or has expired; the clean run left it');
      if (!isOnlyKey || found?.expiresAtMs === undefined) continue;
      if (this.#outrunsClock(found.expiresAtMs, expected.expiresAtMs, run))
        yield noteChange(name, 'has another TTL than the clean run left');
    }
  }

  /** The keys that have members or a TTL, by their masked names. */
  #groupKeys({ keys }: Dataset): ReadonlyMap<string, readonly DataKey[]> {
    const isChecked = (key: DataKey): boolean =>
      ('members' in key || key.expiresAtMs !== undefined) && !this.#ignore.covers(key.name, false);
    const checked = pickEach(keys, (key) => (isChecked(key) ? key : undefined));
    return Map.groupBy(checked, ({ name }) => this.#masks.maskOwner(name));
  }

  /** Describes the first timestamp of a field that neither the clock nor a correct retry explains. */
  #findMovedTime(leaves: TwoSides<MaskedLeaf>, run: Dataset, lacksCommit: boolean): string | null {
    const [found, expected] = [sortTimes(leaves[0]), sortTimes(leaves[1])];
    if (found.length === 0 || found.length !== expected.length) return null;
    const { startMs, cleanMs } = this.spanUntil(run);
    // If the clean run stored the present time, a repeated write would do so too. So unless a commit is missing, a time
    // in the future is taken for the back-off that a retry has scheduled.
    const isPresent = expected.every(({ original }) => isStampedBetween(original, startMs, cleanMs));
    if (!lacksCommit && (isPresent || mayRetryStamp(found[0]!, this.writtenFields))) return null;
    const at = found.findIndex(({ ms }, i) => this.#outrunsClock(ms, expected[i]!.ms, run));
    return at === -1 ? null : describeValues(found[at]!, expected[at]!);
  }

  #outrunsClock(foundMs: number, cleanMs: number, run: Dataset): boolean {
    // The two clean runs are compared with less slack. So a deadline with random jitter already differs between them,
    // and `#unsteady` keeps it out of later comparisons.
    return outrunsClock(foundMs, cleanMs, this.spanUntil(run), run === this.#ends[1].data ? 1000 : minuteMs);
  }
}

const otherOrder = 'has another order than the clean run left';

function noteChange(name: string, predicate: string, isProof = false): HiddenChange {
  const location = name.replaceAll(/<\w+>/g, '*');
  return { location, sentence: `${showName(location)} ${predicate}`, isProof };
}

function describeValues(found: MaskedLeaf, expected: MaskedLeaf): string {
  return `is '${showName(found.original)}'; the clean run left '${showName(expected.original)}'`;
}

function groupLeaves(items: readonly MaskedItem[]): ReadonlyMap<string, readonly MaskedLeaf[]> {
  return Map.groupBy(
    items.flatMap(({ leaves }) => leaves),
    ({ name }) => name,
  );
}

function sortTimes(leaves: readonly MaskedLeaf[]): readonly (MaskedLeaf & { readonly ms: number })[] {
  return leaves
    .filter(({ value }) => value === timeMark)
    .map((leaf) => ({ ...leaf, ms: readTimeMs(leaf.original) }))
    .toSorted((a, b) => a.ms - b.ms);
}

/** The different numbers inside texts. */
function listNumbers(leaves: readonly MaskedLeaf[]): string {
  const numbers = leaves.flatMap(({ value }) => (Number.isNaN(Number(value)) && value.match(/\d+/g)) || []);
  return [...new Set(numbers)].toSorted().join();
}

/** The leaves of each field that has several, as a JSON array does. */
function listArrays(items: readonly MaskedItem[]): readonly (readonly MaskedLeaf[])[] {
  return items
    .flatMap(({ leaves }) => [...Map.groupBy(leaves, ({ field }) => field).values()])
    .filter(({ length }) => length > 1);
}

/** Whether two keys have the same members in another order. */
function isReordered(...keys: readonly [DataKey | undefined, DataKey | undefined]): boolean {
  const [one, other] = keys.map((key) =>
    key && 'members' in key ? key.members.map((member) => JSON.stringify(member)) : [],
  );
  return one!.join() !== other!.join() && one!.toSorted().join() === other!.toSorted().join();
}
