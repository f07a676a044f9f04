import { dropCommon, pickEach } from '../../lib/paged.ts';
import type { Dataset } from '../../model/dataset.ts';
import type { CacheKeys } from './cache-keys.ts';
import { clockLikeTexts, findClockReadings, minuteMs, type ClockSpan } from './clock.ts';
import type { IgnoreList } from './ignore-list.ts';
import { cancelEqual, listLeaves, type DataItem, type DataItems, type TwoSides } from './items.ts';
import { RandomNames } from './random-names.ts';
import { findNewIds, findSequenceColumns, mayHoldIds, type SequenceColumn } from './sequences.ts';
import { createTextMask, timeMark, tokenMark, uuidMark } from './text-mask.ts';

/** An item without the parts that may differ between correct runs. */
export interface MaskedItem {
  readonly item: DataItem;
  readonly owner: string;
  /** The table, or all keys whose names differ only in numbers. They share what the clean runs teach. */
  readonly family: string;
  readonly leaves: readonly MaskedLeaf[];
  /** The leaves of the fields that differ between the clean runs. Only their times and new ids are masked. */
  readonly randomLeaves: readonly MaskedLeaf[];
  /** Equal for items that count as equal. */
  readonly text: string;
}

export interface MaskedLeaf {
  /** The same for the whole family, such as `order:*.total`. */
  readonly name: string;
  readonly field: string;
  readonly value: string;
  readonly original: string;
}

export const leftOutReasons = {
  sequence: 'sequences',
  reference: 'foreign keys to sequences',
  timestamp: 'timestamps',
  uuid: 'UUIDs',
  varies: 'different in the clean runs',
  retries: 'counts of retries',
  expires: 'about to expire',
  ignored: 'by --ignore',
} as const;
export type LeftOutReason = keyof typeof leftOutReasons;

/** A run with a retry takes longer, so such a key may be gone when replab reads. */
export function expiresSoon(
  { expiresAtMs = Infinity }: Pick<DataItem, 'expiresAtMs'>,
  { readAtMs }: Dataset,
  withinMs = 10_000,
): boolean {
  return expiresAtMs <= readAtMs + withinMs;
}

const idMark = '<id>';
const noIds: ReadonlySet<string> = new Set();

/** Learns from two clean runs what a comparison must not see, and hides it. */
export class DataMasks {
  /** By the name of a table, a key or a field. */
  readonly leftOut: Map<string, LeftOutReason> = new Map();
  /** The families whose number of items differs between the clean runs. */
  readonly unsteady: Set<string> = new Set();
  readonly #ignore: IgnoreList;
  readonly #maskText: (text: string) => string;
  readonly #owners: RandomNames;
  readonly #paths = new Map<string, RandomNames>();
  readonly #sequences = new Map<string, SequenceColumn>();
  /** The families that have a key which expires soon. A cache key needs no mask for that, because it may be absent. */
  readonly #expiring = new Set<string>();
  /** For each key with a TTL, whether it outlives the next minute in both clean runs. */
  readonly #isLasting = new Map<string, boolean>();
  /** By the name of a field. With `value`, it still counts whether the field is there. */
  readonly #varying = new Map<string, 'value' | 'presence'>();
  readonly #renumbered = new Set<string>();

  constructor(
    start: DataItems,
    [first, second]: readonly [DataItems, DataItems],
    ignore: IgnoreList,
    cache: CacheKeys,
  ) {
    this.#ignore = ignore;
    this.#maskText = createTextMask(start.data.readAtMs, [start, first, second]);
    const split = (name: string): readonly string[] => this.#splitOwner(name);
    const listNew = ({ data }: DataItems) => {
      const [keys] = dropCommon(data.keys, start.data.keys, { areUnique: true });
      return Array.from(listOwners({ ...data, keys }), split);
    };
    this.#owners = new RandomNames(
      () => pickEach(listOwners(start.data), split),
      listNew(first),
      listNew(second),
    );
    const rename = (data: Dataset): Dataset => ({
      ...data,
      tables: data.tables.map((table) => ({
        ...table,
        name: this.maskOwner(table.name),
        references: table.references.map((one) => ({ ...one, table: this.maskOwner(one.table) })),
      })),
    });
    for (const [name, column] of findSequenceColumns(start.data, rename(first.data)))
      this.#sequences.set(name, column);
    for (const end of [first, second])
      for (const key of end.data.keys)
        if (expiresSoon(key, end.data) && !cache.has(key.name))
          for (const item of end.listOfKey(key)) this.#expiring.add(this.#findFamily(item));
    for (const { data } of this.#expiring.size > 0 ? [first, second] : [])
      for (const key of data.keys) {
        const name = key.expiresAtMs === undefined ? null : this.maskOwner(key.name);
        if (name !== null)
          this.#isLasting.set(name, this.#isLasting.get(name) !== false && !expiresSoon(key, data, minuteMs));
      }
    const sides = cancelEqual(first.contrast(second), ({ text }) => text);
    const [here, there] = sides.map((items) => Map.groupBy(items, (item) => this.#findFamily(item)));
    const ids = findNewIds(start.data, first.data, second.data).all;
    for (const family of new Set([...here!.keys(), ...there!.keys()]))
      this.#learn(family, [here!.get(family) ?? [], there!.get(family) ?? []], ids);
  }

  /** The items that only one side has. `ids`: numbers that may come from a sequence. With `span`, the later run is first. */
  subtract(
    sides: TwoSides<DataItem>,
    ids: ReadonlySet<string> = noIds,
    span?: ClockSpan,
  ): TwoSides<MaskedItem> {
    const masked = this.maskUnequal(sides, ids, span);
    // Among rows that look alike, those with the same id go first. So a sentence names the row that has changed.
    const rest = cancelEqual(masked, ({ text, item }) => text + identifyItem(item));
    return cancelEqual(rest, ({ text }) => text);
  }

  /** Unlike `subtract`, this keeps the items that differ only in hidden values. */
  maskUnequal(
    sides: TwoSides<DataItem>,
    ids: ReadonlySet<string> = noIds,
    span?: ClockSpan,
  ): TwoSides<MaskedItem> {
    const [left, right] = cancelEqual(sides, ({ text }) => text);
    const join = (items: readonly DataItem[]): string => items.map(({ text }) => this.#maskText(text)).join();
    const readings = span ? findClockReadings(join(left), join(right), span) : new Set<string>();
    const apply = (items: readonly DataItem[]) =>
      items.flatMap((item) => this.#mask(item, ids, readings) ?? []);
    return [apply(left), apply(right)];
  }

  maskOwner(name: string): string {
    return this.#owners.mask(this.#splitOwner(name)).join('');
  }

  /** A key that expires soon hides those siblings that may expire too, or whose names have an id that may have shifted. */
  isFleeting(item: DataItem, ids: ReadonlySet<string>): boolean {
    if (this.#expiring.size === 0 || !this.#expiring.has(this.#findFamily(item))) return false;
    const isLasting = this.#isLasting.get(this.maskOwner(item.owner)) ?? item.expiresAtMs === undefined;
    return !isLasting || item.owner.match(/\d+/g)?.some((number) => ids.has(number)) === true;
  }

  #splitOwner(name: string): readonly string[] {
    // A time of day is one part, although the clean runs differ only in its seconds.
    return this.#maskText(name).split(/(\b\d\d:\d\d:\d\d(?:\.\d+)?\b|[:.])/);
  }

  #findFamily({ kind, owner }: DataItem): string {
    return kind === 'row' ? this.maskOwner(owner) : hideNumbers(this.maskOwner(owner));
  }

  #mask(item: DataItem, ids: ReadonlySet<string>, readings: ReadonlySet<string>): MaskedItem | null {
    const isRow = item.kind === 'row';
    const family = this.#findFamily(item);
    if (this.#ignore.covers(item.owner, isRow) || this.unsteady.has(family)) return null;
    if (this.isFleeting(item, ids)) {
      this.leftOut.set(family, 'expires');
      return null;
    }
    const hideIds = (text: string): string =>
      ids.size === 0 ? text : text.replaceAll(/\d+(?:\.\d+)?/g, (id) => (ids.has(unpad(id)) ? idMark : id));
    // Zeros keep the shape of the text, by which a second row counts as a repetition.
    const stopClock = (text: string): string =>
      readings.size === 0
        ? text
        : text.replaceAll(clockLikeTexts, (one) => (readings.has(one) ? one.replaceAll(/\d+/g, '0') : one));
    const all = listLeaves(item).flatMap(({ path, value: original }): readonly MaskedLeaf[] => {
      if (this.#ignore.covers(item.owner, isRow, path)) return [];
      const parts = path.map(this.#maskText);
      const field = (this.#paths.get(family)?.mask(parts) ?? parts).join('.');
      const name = nameField(family, field);
      const masked = this.#maskValue(name, original);
      const value = stopClock(masked);
      if (value !== masked) this.#noteMask(name, 'timestamp');
      const hasIds = mayHoldIds(field, value) || (item.kind === 'member' && field === '');
      return [
        {
          name,
          field: isRow && path.length === 1 ? field : hideIds(stopClock(field)),
          value: hasIds ? hideIds(value) : value,
          original,
        },
      ];
    });
    const randomLeaves = all.filter(({ name }) => this.#varying.has(name));
    const leaves = all
      .filter(({ name }) => this.#varying.get(name) !== 'presence')
      .map((leaf) => (this.#varying.has(leaf.name) ? { ...leaf, value: '*' } : leaf));
    // The key of a list has no other leaf than its TTL.
    if (leaves.length === 0 && item.kind === 'key') return null;
    const owner =
      isRow || this.#renumbered.has(family) ? family : hideIds(stopClock(this.maskOwner(item.owner)));
    return {
      item,
      owner,
      family,
      leaves,
      randomLeaves,
      text: JSON.stringify([item.kind, owner]) + joinLeaves(leaves),
    };
  }

  #maskValue(name: string, value: string): string {
    const sequence = this.#sequences.get(name);
    if (sequence !== undefined && !sequence.oldIds.has(value)) {
      this.#noteMask(name, sequence.isReference ? 'reference' : 'sequence');
      return idMark;
    }
    const masked = this.#maskText(value);
    if (masked === timeMark || masked === tokenMark) this.#noteMask(name, 'timestamp');
    if (masked === uuidMark) this.#noteMask(name, 'uuid');
    return masked;
  }

  #noteMask(name: string, reason: LeftOutReason): void {
    if (!this.#varying.has(name)) this.leftOut.set(name, reason);
  }

  /** Admits one field after the other, as long as the clean runs stay equal. So they are equal in the end. */
  #learn(family: string, items: TwoSides<DataItem>, ids: ReadonlySet<string>): void {
    const [here, there] = items.map((side) =>
      side.flatMap(listLeaves).map(({ path }) => path.map(this.#maskText)),
    );
    // A column that is null in one run is no random name.
    const columns = items
      .flat()
      .flatMap(({ kind, fields }) => (kind === 'row' ? fields.map(([name]) => [name]) : []));
    this.#paths.set(family, new RandomNames(() => columns, here!, there!));
    const sides = this.subtract(items, ids);
    const all = sides.flat();
    let seen = new Map(all.map((one) => [one, '']));
    const admit = (show: (one: MaskedItem) => string): boolean => {
      const next = new Map(all.map((one) => [one, `${seen.get(one)}\n${show(one)}`]));
      const isEqual = cancelEqual(sides, (one) => next.get(one)!).flat().length === 0;
      if (isEqual) seen = next;
      return isEqual;
    };
    if (!admit(({ item }) => item.kind)) {
      this.unsteady.add(family);
      this.leftOut.set(family, 'varies');
      return;
    }
    // Concurrent requests get their ids in any order, so the values say more than the numbers in the names of keys.
    const fields = new Map(all.map((one) => [one, Map.groupBy(one.leaves, ({ name }) => name)]));
    for (const name of new Set([...fields.values()].flatMap((byName) => [...byName.keys()]))) {
      const pick = (one: MaskedItem): readonly MaskedLeaf[] => fields.get(one)!.get(name) ?? [];
      if (admit((one) => joinLeaves(pick(one)))) continue;
      const isAlwaysThere = admit((one) => joinLeaves(pick(one).map((leaf) => ({ ...leaf, value: '' }))));
      this.#varying.set(name, isAlwaysThere ? 'value' : 'presence');
      this.leftOut.set(name, 'varies');
    }
    if (admit(({ owner }) => owner)) return;
    this.#renumbered.add(family);
    this.leftOut.set(`the numbers in ${family}`, 'varies');
  }
}

function* listOwners({ tables, keys }: Dataset): Generator<string> {
  for (const owners of [tables, keys]) for (const { name } of owners) yield name;
}

/** Equal for two states of one row or key, if no sequence has shifted. */
export function identifyItem({ kind, owner, key, fields }: DataItem): string {
  return JSON.stringify([kind, owner, fields.filter(([name]) => key.includes(name))]);
}

/** The order does not count. */
export function joinLeaves(leaves: readonly MaskedLeaf[]): string {
  return leaves
    .map(({ field, value }) => JSON.stringify([field, value]))
    .toSorted()
    .join();
}

export function nameField(family: string, field: string): string {
  return field === '' ? family : `${family}.${field.replaceAll(/(?<=^|[.:])\d+(?=$|[.:])/g, '*')}`;
}

/** `INV-0007` has the id 7. Two digits are more likely a part of a date. */
function unpad(number: string): string {
  return number.length > 2 ? number.replace(/^0+/, '') : number;
}

function hideNumbers(name: string): string {
  return name.replaceAll(/(?<![a-z\d]|^\(db )\d+(?![a-z\d])/gi, '*');
}
