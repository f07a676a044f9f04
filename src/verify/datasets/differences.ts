import { shortenToCells } from '../../lib/cells.ts';
import { escapeControls } from '../../lib/controls.ts';
import { count } from '../../lib/text.ts';
import { ttlField, type DataItem, type TwoSides } from './items.ts';
import { identifyItem, joinLeaves, nameField, type MaskedItem, type MaskedLeaf } from './masks.ts';
import { uuidMark } from './text-mask.ts';

export type DataDifference = { readonly kind: 'extra' | 'missing'; readonly one: MaskedItem } | FieldChange;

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

/** Pairs the items that only one run has, so that a changed row is not told as one extra and one missing row. */
export function listDifferences(sides: TwoSides<MaskedItem>): readonly DataDifference[] {
  const [found, clean] = sides.map((side) => Map.groupBy(side, identifyMasked));
  return [...new Set([...found!.keys(), ...clean!.keys()])].flatMap((identity) => {
    const [here = [], there = []] = [found!.get(identity), clean!.get(identity)];
    const batches: (readonly DataDifference[])[] = [];
    for (let from = 0; from < Math.max(here.length, there.length); from += pairedAtOnce)
      batches.push(pairUp(here.slice(from, from + pairedAtOnce), there.slice(from, from + pairedAtOnce)));
    return batches.flat();
  });
}

function identifyMasked({ item, owner, leaves }: MaskedItem): string {
  return item.kind + owner + joinLeaves(leaves.filter(({ field }) => item.key.includes(field)));
}

function pairUp(found: readonly MaskedItem[], clean: readonly MaskedItem[]): readonly DataDifference[] {
  const pairs = found.flatMap((one) =>
    clean.map((other) => {
      const changes = listChanges(one, other);
      const hasSameId = identifyItem(one.item) === identifyItem(other.item);
      return { one, other, changes, distance: changes.length - (hasSameId ? 0.5 : 0) };
    }),
  );
  const paired = new Set<MaskedItem>();
  const changed = pairs
    .toSorted((a, b) => a.distance - b.distance)
    .flatMap(({ one, other, changes }) => {
      if (paired.has(one) || paired.has(other)) return [];
      paired.add(one).add(other);
      return changes;
    });
  const listRest = (kind: 'extra' | 'missing', side: readonly MaskedItem[]): readonly DataDifference[] =>
    side.filter((one) => !paired.has(one)).map((one) => ({ kind, one }));
  return [...changed, ...listRest('extra', found), ...listRest('missing', clean)];
}

function listChanges(one: MaskedItem, clean: MaskedItem): readonly FieldChange[] {
  const [here, there] = [one, clean].map(({ leaves }) => Map.groupBy(leaves, ({ field }) => field));
  return [...new Set([...there!.keys(), ...here!.keys()])].flatMap((field) => {
    const [found = [], expected = []] = [here!.get(field), there!.get(field)];
    return joinLeaves(found) === joinLeaves(expected)
      ? []
      : [{ kind: 'changed', one, clean, field, found, expected }];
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
    const [here, there] = countPeers(one.item.kind, one.item.owner);
    const sizes =
      here === there
        ? `${owner}:`
        : `${owner} has ${count(here, one.item.kind)}; the clean run left ${there};`;
    return `${sizes} ${kind}${here === there ? ` ${one.item.kind}` : ':'} ${content}`;
  }
  if (one.leaves.every(isTtl)) return describeTtl(kind === 'extra');
  const verb = one.item.fields[0]![0] === '' ? 'is' : 'has';
  if (kind === 'extra') return `${owner} ${verb} ${content}; the clean run left no such key`;
  return `${owner} does not exist; the clean run left ${content}`;
}

function isTtl({ field }: { readonly field: string }): boolean {
  return field === ttlField;
}

export function describeChange({ one: { item, leaves: all }, field, found, expected }: FieldChange): string {
  const key = item.fields.filter(([name]) => item.key.includes(name));
  // Without a primary key, the other columns show which row is meant.
  const naming =
    key.length > 0 || item.kind === 'key' || item.fields.length === 1
      ? key
      : item.fields.filter(([name]) => name !== field).slice(0, 2);
  // A new UUID does not help to find the row, so the first unmasked column replaces it.
  const hasNewId = all.some((leaf) => item.key.includes(leaf.field) && leaf.value === uuidMark);
  const label = all.find((leaf) => hasNewId && leaf.field !== field && leaf.value === leaf.original);
  const location =
    `${showName(item.owner)} ${(label ? [[label.field, label.value] as const] : naming).map(showField).join(', ')}`.trimEnd();
  const subject = field === '' ? location : `${location}: ${showName(field)}`;
  if (found.length !== expected.length && Math.max(found.length, expected.length) > 1)
    return `${subject} has ${count(found.length, 'value')}; the clean run left ${expected.length}`;
  const [here = '', there = ''] = [found, expected].map((leaves) =>
    leaves.map(({ original }) => original).join(', '),
  );
  let same = 0;
  while (same < here.length && here[same] === there[same]) same += 1;
  // Long values are cut, and the cut must not hide the difference.
  const show = (text: string): string =>
    showValue(same < 30 ? text : `…${text.slice(same - 10).toWellFormed()}`);
  const [absent, none] = item.kind === 'row' ? ['null', 'null'] : ['not set', 'none'];
  return `${subject} is ${found.length === 0 ? absent : show(here)}; the clean run left ${expected.length === 0 ? none : show(there)}`;
}

/** Hidden values do not help to find the row, except for a short primary key. */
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
