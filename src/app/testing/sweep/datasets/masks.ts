/**
 * Hides the parts of rows and keys (*items*) that differ between correct runs of a program, so that a sweep can compare
 * the rest. Each value of an item (a *leaf*) is masked by itself. The item stays, so a second row still counts:
 *
 *     orders (7, 'tea', '2027-01-15 08:00:01', 'x7Kq')    becomes    orders (<id>, 'tea', <time>, *)
 *
 * The `*` is learned: that column differs between the two clean runs. But two runs cannot teach everything. They have
 * the same ids and often the same second, while a rollback skips an id. So sequences and times have rules of their own.
 */
import { dropCommon, pickEach } from '../../../../lib/paged.ts';
import type { Dataset } from '../../../../model/dataset.ts';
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
  /** The masked name of its table or key. */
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
  /** The value as it is compared, such as `<time>`. `original`: as it is stored. */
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

/**
 * Whether a key expires shortly after its dataset was read. A run with a retry takes longer, so such a key may be gone
 * in it.
 */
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
  /** Why something is not compared, by the name of a table, a key or a field. */
  readonly leftOut: Map<string, LeftOutReason> = new Map();
  /** The families whose number of items differs between the clean runs. */
  readonly unsteady: Set<string> = new Set();
  readonly #ignore: IgnoreList;
  readonly #maskText: (text: string) => string;
  /** The random parts in the names of tables and keys. */
  readonly #owners: RandomNames;
  /** By family: the random parts in the names of fields. */
  readonly #paths = new Map<string, RandomNames>();
  readonly #sequences = new Map<string, SequenceColumn>();
  /** The families that have a key which expires soon. A cache key needs no mask for that, because it may be absent. */
  readonly #expiring = new Set<string>();
  /** For each key with a TTL, whether it outlives the next minute in both clean runs. */
  readonly #isLasting = new Map<string, boolean>();
  /** The fields that differ between the clean runs, by name: in their `value` only, or even in their `presence`. */
  readonly #varying = new Map<string, 'value' | 'presence'>();
  /** The families whose keys have other numbers in their names in each clean run. */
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
    const listNewNames = ({ data }: DataItems) => {
      const [keys] = dropCommon(data.keys, start.data.keys, { areUnique: true });
      return Array.from(listOwners({ ...data, keys }), split);
    };
    const listOldNames = () => pickEach(listOwners(start.data), split);
    this.#owners = new RandomNames(listOldNames, listNewNames(first), listNewNames(second));

    for (const [name, column] of findSequenceColumns(start.data, this.#maskTableNames(first.data)))
      this.#sequences.set(name, column);
    this.#learnExpiry([first, second], cache);

    const unequal = cancelEqual(first.contrast(second), ({ text }) => text);
    const [inFirst, inSecond] = unequal.map((items) => Map.groupBy(items, (item) => this.#findFamily(item)));
    const ids = findNewIds(start.data, first.data, second.data).all;
    for (const family of new Set([...inFirst!.keys(), ...inSecond!.keys()]))
      this.#learnVaryingFields(family, [inFirst!.get(family) ?? [], inSecond!.get(family) ?? []], ids);
  }

  /**
   * The items that only one side has, even after masking. `ids`: numbers that may come from a sequence. With `span`,
   * readings of the clock are hidden too, and the later run must be the first side.
   */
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
    // Exactly equal items cancel first. Only the rest is parsed and masked, so a large baseline costs little.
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

  /**
   * Whether a key is hidden because it may have expired. Only a family in which some key expires soon has such keys:
   * those that may expire too, and those with one of `ids` in their name, which may mean another key in each run.
   */
  isFleeting(item: DataItem, ids: ReadonlySet<string>): boolean {
    if (this.#expiring.size === 0 || !this.#expiring.has(this.#findFamily(item))) return false;
    const isLasting = this.#isLasting.get(this.maskOwner(item.owner)) ?? item.expiresAtMs === undefined;
    return !isLasting || item.owner.match(/\d+/g)?.some((number) => ids.has(number)) === true;
  }

  #maskTableNames(data: Dataset): Dataset {
    const tables = data.tables.map((table) => ({
      ...table,
      name: this.maskOwner(table.name),
      references: table.references.map((reference) => ({
        ...reference,
        table: this.maskOwner(reference.table),
      })),
    }));
    return { ...data, tables };
  }

  #learnExpiry(ends: readonly DataItems[], cache: CacheKeys): void {
    for (const end of ends) {
      for (const key of end.data.keys) {
        if (!expiresSoon(key, end.data) || cache.has(key.name)) continue;
        for (const item of end.listOfKey(key)) this.#expiring.add(this.#findFamily(item));
      }
    }
    if (this.#expiring.size === 0) return;

    for (const { data } of ends) {
      for (const key of data.keys) {
        if (key.expiresAtMs === undefined) continue;
        const name = this.maskOwner(key.name);
        this.#isLasting.set(name, this.#isLasting.get(name) !== false && !expiresSoon(key, data, minuteMs));
      }
    }
  }

  #splitOwner(name: string): readonly string[] {
    // A time of day is one part, although the clean runs differ only in its seconds.
    return this.#maskText(name).split(/(\b\d\d:\d\d:\d\d(?:\.\d+)?\b|[:.])/);
  }

  #findFamily({ kind, owner }: DataItem): string {
    return kind === 'row' ? this.maskOwner(owner) : hideNumbers(this.maskOwner(owner));
  }

  /** Null if the whole item is hidden. `readings`: the texts that are readings of the clock. */
  #mask(item: DataItem, ids: ReadonlySet<string>, readings: ReadonlySet<string>): MaskedItem | null {
    const isRow = item.kind === 'row';
    const family = this.#findFamily(item);
    if (this.#ignore.covers(item.owner, isRow) || this.unsteady.has(family)) return null;
    if (this.isFleeting(item, ids)) {
      this.leftOut.set(family, 'expires');
      return null;
    }

    const allLeaves: MaskedLeaf[] = [];
    for (const { path, value: original } of listLeaves(item)) {
      if (this.#ignore.covers(item.owner, isRow, path)) continue;
      const parts = path.map(this.#maskText);
      const field = (this.#paths.get(family)?.mask(parts) ?? parts).join('.');
      const name = nameField(family, field);

      const masked = this.#maskValue(name, original);
      const value = hideReadings(masked, readings);
      if (value !== masked) this.#noteMask(name, 'timestamp');

      // Unlike the name of a column, that of a field in JSON or in a hash may hold an id or a time.
      const isColumn = isRow && path.length === 1;
      const hasIds = mayHoldIds(field, value) || (item.kind === 'member' && field === '');
      allLeaves.push({
        name,
        field: isColumn ? field : hideIds(hideReadings(field, readings), ids),
        value: hasIds ? hideIds(value, ids) : value,
        original,
      });
    }

    const randomLeaves = allLeaves.filter(({ name }) => this.#varying.has(name));
    const leaves = allLeaves
      .filter(({ name }) => this.#varying.get(name) !== 'presence')
      .map((leaf) => (this.#varying.has(leaf.name) ? { ...leaf, value: '*' } : leaf));
    // The key of a list has no other leaf than its TTL.
    if (leaves.length === 0 && item.kind === 'key') return null;

    const owner =
      isRow || this.#renumbered.has(family)
        ? family
        : hideIds(hideReadings(this.maskOwner(item.owner), readings), ids);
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

  /**
   * Learns which fields of a family differ between the clean runs. It adds one field after the other to the comparison,
   * and keeps a field only if the runs stay equal. So the clean runs are equal under the masks in the end.
   */
  #learnVaryingFields(family: string, items: TwoSides<DataItem>, ids: ReadonlySet<string>): void {
    const [firstPaths, secondPaths] = items.map((side) =>
      side.flatMap(listLeaves).map(({ path }) => path.map(this.#maskText)),
    );
    // A column that is null in one run is no random name.
    const columns = items
      .flat()
      .flatMap(({ kind, fields }) => (kind === 'row' ? fields.map(([name]) => [name]) : []));
    this.#paths.set(family, new RandomNames(() => columns, firstPaths!, secondPaths!));

    const sides = this.subtract(items, ids);
    const all = sides.flat();
    let comparedTexts = new Map(all.map((masked) => [masked, '']));
    const addIfEqual = (show: (masked: MaskedItem) => string): boolean => {
      const longer = new Map(all.map((masked) => [masked, `${comparedTexts.get(masked)}\n${show(masked)}`]));
      const isEqual = cancelEqual(sides, (masked) => longer.get(masked)!).flat().length === 0;
      if (isEqual) comparedTexts = longer;
      return isEqual;
    };

    // First the number of items.
    if (!addIfEqual(({ item }) => item.kind)) {
      this.unsteady.add(family);
      this.leftOut.set(family, 'varies');
      return;
    }

    // Then each field: its values, or else only its presence.
    const fields = new Map(all.map((masked) => [masked, Map.groupBy(masked.leaves, ({ name }) => name)]));
    for (const name of new Set([...fields.values()].flatMap((byName) => [...byName.keys()]))) {
      const pick = (masked: MaskedItem): readonly MaskedLeaf[] => fields.get(masked)!.get(name) ?? [];
      if (addIfEqual((masked) => joinLeaves(pick(masked)))) continue;
      const isAlwaysThere = addIfEqual((masked) =>
        joinLeaves(pick(masked).map((leaf) => ({ ...leaf, value: '' }))),
      );
      this.#varying.set(name, isAlwaysThere ? 'value' : 'presence');
      this.leftOut.set(name, 'varies');
    }

    // The names of keys come last. Concurrent requests get their ids in any order, so the values say more.
    if (addIfEqual(({ owner }) => owner)) return;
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

/** A text that is equal for the same leaves in any order. */
export function joinLeaves(leaves: readonly MaskedLeaf[]): string {
  return leaves
    .map(({ field, value }) => JSON.stringify([field, value]))
    .toSorted()
    .join();
}

/** Such as `order:*.items.*.price`: a part of the path that is a number becomes `*`. */
export function nameField(family: string, field: string): string {
  return field === '' ? family : `${family}.${field.replaceAll(/(?<=^|[.:])\d+(?=$|[.:])/g, '*')}`;
}

function hideIds(text: string, ids: ReadonlySet<string>): string {
  if (ids.size === 0) return text;
  return text.replaceAll(/\d+(?:\.\d+)?/g, (number) => (ids.has(unpad(number)) ? idMark : number));
}

/** Turns `08:00:01` into `0:0:0`. Zeros keep the shape of the text, by which a second row counts as a repetition. */
function hideReadings(text: string, readings: ReadonlySet<string>): string {
  if (readings.size === 0) return text;
  return text.replaceAll(clockLikeTexts, (time) =>
    readings.has(time) ? time.replaceAll(/\d+/g, '0') : time,
  );
}

/** `INV-0007` has the id 7. Two digits are more likely a part of a date. */
function unpad(number: string): string {
  return number.length > 2 ? number.replace(/^0+/, '') : number;
}

/** `order:7` becomes `order:*`. The numbers in `v2` and in the prefix `(db 1)` stay. */
function hideNumbers(name: string): string {
  return name.replaceAll(/(?<![a-z\d]|^\(db )\d+(?![a-z\d])/gi, '*');
}
