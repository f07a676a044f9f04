/** A run that repeats or lacks a commit may differ only in what the masks hide. These checks look behind them. */
import { pickEach } from '../../lib/paged.ts';
import type { DataKey, Dataset } from '../../model/dataset.ts';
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
  /** The items of the start that the clean run has changed. */
  readonly #replaced: ReadonlyMap<string, readonly MaskedLeaf[]>;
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
    const [here, there] = sides.map(groupLeaves);
    for (const [name, all] of here!) {
      const both: TwoSides<MaskedLeaf> = [all, there!.get(name) ?? []];
      const [found, expected] = cancelEqual(both, ({ original }) => original);
      if (found.length === 0 || found.length !== expected.length) continue;
      const old = new Set(this.#replaced.get(name)?.map(({ original }) => original));
      const kept = found.find(({ value, original }) => value !== original && old.has(original));
      const moved = this.#findMovedTime(both, run.data, lacksCommit);
      if (lacksCommit && kept !== undefined)
        yield noteChange(name, `is still '${showName(kept.original)}'; the clean run changed it`, true);
      else if (moved !== null) yield noteChange(name, moved, true);
      // Requests that swap their ids use the same numbers. A step from `level 1` to `level 2` does not.
      else if (listNumbers(both[0]) !== listNumbers(both[1]))
        yield noteChange(name, contrast(found[0]!, expected[0]!));
    }
    if (!lacksCommit) return;
    const [reordered] = cancelEqual([listArrays(sides[0]), listArrays(sides[1])], (leaves) =>
      JSON.stringify(leaves.map(({ name, value }) => [name, value])),
    );
    for (const name of new Set(reordered.map((leaves) => leaves[0]!.name)))
      yield noteChange(name, otherOrder);
  }

  *#compareKeys(run: Dataset, clean: Dataset, lacksCommit: boolean): Iterable<HiddenChange> {
    const [here, there] = [run, clean].map(({ keys }) =>
      Map.groupBy(
        pickEach(keys, (key) =>
          ('members' in key || key.expiresAtMs !== undefined) && !this.#ignore.covers(key.name, false)
            ? key
            : undefined,
        ),
        ({ name }) => this.#masks.maskOwner(name),
      ),
    );
    const names = new Set(Array.from(there!.values(), ([key]) => key!.name));
    const oldKeys = new Map<string, DataKey>();
    if (names.size > 0)
      for (const key of this.#start.data.keys) if (names.has(key.name)) oldKeys.set(key.name, key);
    for (const [name, keys] of there!) {
      const [expected, found] = [keys[0]!, here!.get(name)?.[0]];
      const old = oldKeys.get(expected.name);
      // A retry may overtake other new members, but it does not move those of the start.
      if (
        keys.length === 1 &&
        isReordered(found, expected) &&
        (lacksCommit || isReordered(old, expected) || isReordered(old, found))
      )
        yield noteChange(name, otherOrder);
      if (!lacksCommit || expected.expiresAtMs === undefined) continue;
      if (
        found === undefined &&
        old === undefined &&
        expiresSoon(expected, clean) &&
        !this.#cache.has(expected.name)
      )
        yield noteChange(name, 'is absent or has expired; the clean run left it');
      if (
        keys.length === 1 &&
        found?.expiresAtMs !== undefined &&
        this.#outrunsClock(found.expiresAtMs, expected.expiresAtMs, run)
      )
        yield noteChange(name, 'has another TTL than the clean run left');
    }
  }

  /** Describes the first timestamp of a field that neither the clock nor a correct retry explains. */
  #findMovedTime(leaves: TwoSides<MaskedLeaf>, run: Dataset, lacksCommit: boolean): string | null {
    const [found, expected] = [sortTimes(leaves[0]), sortTimes(leaves[1])];
    if (found.length === 0 || found.length !== expected.length) return null;
    const { startMs, cleanMs } = this.spanUntil(run);
    // A write that sets the present time does so again when it repeats. So a later time is the back-off of a retry.
    const isPresent = expected.every(({ original }) => isStampedBetween(original, startMs, cleanMs));
    if (!lacksCommit && (isPresent || mayRetryStamp(found[0]!, this.writtenFields))) return null;
    const at = found.findIndex(({ ms }, i) => this.#outrunsClock(ms, expected[i]!.ms, run));
    return at === -1 ? null : contrast(found[at]!, expected[at]!);
  }

  #outrunsClock(foundMs: number, cleanMs: number, run: Dataset): boolean {
    // The clean runs get less slack, so that a deadline with a random part shows there first.
    return outrunsClock(foundMs, cleanMs, this.spanUntil(run), run === this.#ends[1].data ? 1000 : minuteMs);
  }
}

const otherOrder = 'has another order than the clean run left';

function noteChange(name: string, predicate: string, isProof = false): HiddenChange {
  const location = name.replaceAll(/<\w+>/g, '*');
  return { location, sentence: `${showName(location)} ${predicate}`, isProof };
}

function contrast(found: MaskedLeaf, expected: MaskedLeaf): string {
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

function listArrays(items: readonly MaskedItem[]): readonly (readonly MaskedLeaf[])[] {
  return items
    .flatMap(({ leaves }) => [...Map.groupBy(leaves, ({ field }) => field).values()])
    .filter(({ length }) => length > 1);
}

function isReordered(...keys: readonly [DataKey | undefined, DataKey | undefined]): boolean {
  const [one, other] = keys.map((key) =>
    key && 'members' in key ? key.members.map((member) => JSON.stringify(member)) : [],
  );
  return one!.join() !== other!.join() && one!.toSorted().join() === other!.toSorted().join();
}
