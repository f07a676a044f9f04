/**
 * Pairs the rows or keys (*items*) in which a run of a sweep differs from the clean run, and describes each difference:
 *
 *     only in the run           only in the clean run     sentence
 *     wallets (1, 460)          wallets (1, 480)          wallets id=1: balance is 460; the clean run left 480
 *     a second row of orders                              orders has 2 rows; the clean run left 1; extra: …
 *
 * A *leaf* is one value of an item. It has its `original` text, and a `value` in which ids and times are masked.
 */
import { shortenToCells } from '../../../../lib/cells.ts';
import { escapeControls } from '../../../../lib/controls.ts';
import { count } from '../../../../lib/text.ts';
import { ttlField, type DataItem, type TwoSides } from './items.ts';
import { identifyItem, joinLeaves, nameField, type MaskedItem, type MaskedLeaf } from './masks.ts';
import { uuidMark } from './text-mask.ts';

/** `one` is the item that only the run has (`extra`), or that only the clean run has (`missing`). */
export type DataDifference = { readonly kind: 'extra' | 'missing'; readonly one: MaskedItem } | FieldChange;

/** The `field` has the values `found` in the run's item `one`, and the values `expected` in the clean run's item `clean`. */
export interface FieldChange {
  readonly kind: 'changed';
  readonly one: MaskedItem;
  readonly clean: MaskedItem;
  readonly field: string;
  readonly found: readonly MaskedLeaf[];
  readonly expected: readonly MaskedLeaf[];
}

/** The search for the best pairs is quadratic, so it takes so many items at a time. */
const pairedAtOnce = 50;

/**
 * Takes the items that only the run has, and those of the clean run. A changed row is not reported as one extra and one
 * missing.
 */
export function listDifferences(sides: TwoSides<MaskedItem>): readonly DataDifference[] {
  const [found, clean] = sides.map((side) => Map.groupBy(side, identifyMasked));
  return [...new Set([...found!.keys(), ...clean!.keys()])].flatMap((identity) => {
    const [inRun = [], inClean = []] = [found!.get(identity), clean!.get(identity)];
    const batches: (readonly DataDifference[])[] = [];
    for (let from = 0; from < Math.max(inRun.length, inClean.length); from += pairedAtOnce)
      batches.push(pairUp(inRun.slice(from, from + pairedAtOnce), inClean.slice(from, from + pairedAtOnce)));
    return batches.flat();
  });
}

/** Equal for items that may be two states of one row: they have the same table, and the same masked primary key. */
function identifyMasked({ item, owner, leaves }: MaskedItem): string {
  return item.kind + owner + joinLeaves(leaves.filter(({ field }) => item.key.includes(field)));
}

/** Pairs the items with the fewest changed fields first. Among equally near ones, an item with the same id wins. */
function pairUp(found: readonly MaskedItem[], clean: readonly MaskedItem[]): readonly DataDifference[] {
  const candidates = found.flatMap((inRun) =>
    clean.map((inClean) => {
      const changes = listChanges(inRun, inClean);
      const hasSameId = identifyItem(inRun.item) === identifyItem(inClean.item);
      return { inRun, inClean, changes, distance: changes.length - (hasSameId ? 0.5 : 0) };
    }),
  );

  const differences: DataDifference[] = [];
  const paired = new Set<MaskedItem>();
  for (const { inRun, inClean, changes } of candidates.toSorted((a, b) => a.distance - b.distance)) {
    if (paired.has(inRun) || paired.has(inClean)) continue;
    paired.add(inRun).add(inClean);
    for (const change of changes) differences.push(change);
  }

  for (const masked of found) if (!paired.has(masked)) differences.push({ kind: 'extra', one: masked });
  for (const masked of clean) if (!paired.has(masked)) differences.push({ kind: 'missing', one: masked });
  return differences;
}

function listChanges(masked: MaskedItem, clean: MaskedItem): readonly FieldChange[] {
  const [inRun, inClean] = [masked, clean].map(({ leaves }) => Map.groupBy(leaves, ({ field }) => field));
  return [...new Set([...inClean!.keys(), ...inRun!.keys()])].flatMap((field) => {
    const [found = [], expected = []] = [inRun!.get(field), inClean!.get(field)];
    return joinLeaves(found) === joinLeaves(expected)
      ? []
      : [{ kind: 'changed', one: masked, clean, field, found, expected }];
  });
}

/** The table, the keys or the field of a difference, as `--ignore` takes them. */
export function nameLocation(difference: DataDifference): string {
  const field = difference.kind === 'changed' ? difference.field : '';
  return nameField(difference.one.family, field).replaceAll(/<\w+>/g, '*');
}

/** Takes one difference of each table or key in turn, so that a long log does not push the others out of a report. */
export function alternateTables(differences: readonly DataDifference[]): readonly DataDifference[] {
  return [...Map.groupBy(differences, ({ one }) => one.family).values()]
    .flatMap((group) => [...group.entries()])
    .toSorted(([a], [b]) => a - b)
    .map(([, difference]) => difference);
}

/** `countPeers` gives the size of an item's table or list, in this run and in the clean run. */
export function describeDifference(
  difference: DataDifference,
  countPeers: (kind: 'row' | 'member', owner: string) => readonly [number, number],
): string {
  const { one, kind } = difference;
  const owner = showName(one.item.owner);
  const describeTtl = (isThere: boolean): string =>
    isThere ? `${owner} has a TTL; the clean run left none` : `${owner} has no TTL; the clean run left one`;
  if (kind === 'changed')
    return isTtl(difference) ? describeTtl(difference.found.length > 0) : describeChange(difference);

  const content = showItem(one);
  if (one.item.kind !== 'key') {
    const [size, cleanSize] = countPeers(one.item.kind, one.item.owner);
    if (size === cleanSize) return `${owner}: ${kind} ${one.item.kind} ${content}`;
    return `${owner} has ${count(size, one.item.kind)}; the clean run left ${cleanSize}; ${kind}: ${content}`;
  }

  if (one.leaves.every(isTtl)) return describeTtl(kind === 'extra');
  // The value of a string has no field name.
  const verb = one.item.fields[0]![0] === '' ? 'is' : 'has';
  if (kind === 'extra') return `${owner} ${verb} ${content}; the clean run left no such key`;
  return `${owner} does not exist; the clean run left ${content}`;
}

function isTtl({ field }: { readonly field: string }): boolean {
  return field === ttlField;
}

export function describeChange({ one: masked, field, found, expected }: FieldChange): string {
  const location =
    `${showName(masked.item.owner)} ${pickNamingFields(masked, field).map(showField).join(', ')}`.trimEnd();
  const subject = field === '' ? location : `${location}: ${showName(field)}`;
  if (found.length !== expected.length && Math.max(found.length, expected.length) > 1)
    return `${subject} has ${count(found.length, 'value')}; the clean run left ${expected.length}`;

  // Long values are truncated, and that must not hide the difference. So a long common prefix is left out.
  const foundText = found.map(({ original }) => original).join(', ');
  const expectedText = expected.map(({ original }) => original).join(', ');
  let common = 0;
  while (common < foundText.length && foundText[common] === expectedText[common]) common += 1;
  const show = (text: string): string =>
    showValue(common < 30 ? text : `…${text.slice(common - 10).toWellFormed()}`);

  const [absent, none] = masked.item.kind === 'row' ? ['null', 'null'] : ['not set', 'none'];
  return `${subject} is ${found.length === 0 ? absent : show(foundText)}; the clean run left ${expected.length === 0 ? none : show(expectedText)}`;
}

/** The fields by which a reader finds the row whose field `changed` differs: usually its primary key. */
function pickNamingFields({ item, leaves }: MaskedItem, changed: string): DataItem['fields'] {
  // A new UUID does not help to find the row, so the first unmasked column replaces it.
  const hasNewUuid = leaves.some(({ field, value }) => item.key.includes(field) && value === uuidMark);
  const label =
    hasNewUuid && leaves.find(({ field, value, original }) => field !== changed && value === original);
  if (label) return [[label.field, label.value]];

  const key = item.fields.filter(([name]) => item.key.includes(name));
  if (key.length > 0 || item.kind === 'key' || item.fields.length === 1) return key;
  // Without a primary key, the other columns show which row is meant.
  return item.fields.filter(([name]) => name !== changed).slice(0, 2);
}

/** The values of an item. Masked values do not help to find the row, so they are left out, except for a short primary key. */
function showItem({ item, leaves }: MaskedItem): string {
  const values = leaves.filter((leaf) => !isTtl(leaf));
  const telling = values.filter(
    ({ field, value, original }) =>
      !/^(?:<\w+>|\*)$/.test(value) || (item.key.includes(field) && original.length < 12),
  );
  const shown = (telling.length > 0 ? telling : values).slice(0, 20);
  return shortenToCells(shown.map(({ field, original }) => showField([field, original])).join(', '), 100);
}

function showField([name, value]: DataItem['fields'][number]): string {
  return (name === '' ? '' : `${showName(name)}=`) + (value === null ? 'null' : showValue(value));
}

function showValue(text: string): string {
  return /^(?:-?\d{1,30}(?:\.\d{1,30})?|true|false)$/.test(text) ? text : `'${showName(text)}'`;
}

export function showName(text: string): string {
  return shortenToCells(escapeControls(text.slice(0, 200)), 60);
}
