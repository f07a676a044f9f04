import { expect, test } from 'vitest';
import { DataItems, listLeaves } from '../../../../../src/app/testing/sweep/datasets/items.ts';
import { data, expiring, hash, list, table, text } from './builders.ts';

const show = (items: Iterable<{ readonly kind: string; readonly fields: readonly (readonly unknown[])[] }>) =>
  Array.from(items, ({ kind, fields }) => `${kind} ${fields.map((field) => field.join('=')).join(' ')}`);

test.for([
  [table('t', 'a b c', [1, null, { blob: 'ff' }]), ['row a=1 b= c=ff']],
  [list('q', 'x', 'y'), ['member =x', 'member =y']],
  [expiring(list('q', 'x'), 60), ['key (TTL)=set', 'member =x']],
  [hash('h', { 1: '{"a":1}', 2: 'plain', name: '{}' }), ['key 2=plain name={}', 'member 1={"a":1}']],
] as const)('the items of a table or key: $1', ([part, expected]) => {
  expect(show(new DataItems(data(part)))).toEqual(expected);
});

test('a hidden table or key has no items, and is not counted', () => {
  const all = data(
    table('t', 'v', [1]),
    table('u', 'v', [2]),
    list('q', 'x'),
    list('r', 'y', 'z'),
    text('a', 1),
  );
  const items = new DataItems(all, new Set(['t', 'q', 'a']));
  expect(show(items)).toEqual(['row v=2', 'member =y', 'member =z']);
  expect([items.countOf('row', () => true), items.countOf('member', () => true)]).toEqual([1, 2]);
});

test.for([
  ['the same columns', table('t', 'v', [1], [3]), [['row v=2'], ['row v=3']]],
  ['other columns', table('t', 'w', [1]), [['row v=1', 'row v=2'], ['row w=1']]],
] as const)(
  'a contrast drops the common rows only of a table with the same columns: %s',
  ([, other, expected]) => {
    expect(
      new DataItems(data(table('t', 'v', [1], [2]))).contrast(new DataItems(data(other))).map(show),
    ).toEqual(expected);
  },
);

const nested = (depth: number): string => `${'['.repeat(depth)}1${']'.repeat(depth)}`;

test.for([
  ['{"a":{"b":1.50},"c":[true,"x"],"d":null}', ['a.b=1.50', 'c=true', 'c=x']],
  ['{"a":"{\\"b\\":1}"}', ['a.b=1']],
  ['{"a":[],"b":{}}', ['a=[]', 'b={}']],
  ['"x"', ['="x"']],
  ['{a,b}', ['={a,b}']],
  [nested(32), ['=1']],
  [nested(33), [`=${nested(33)}`]],
] as const)('the value %s has the leaves %j', ([value, expected]) => {
  const [item] = new DataItems(data(text('k', value)));
  const leaves = listLeaves(item!);
  expect(leaves.map((leaf) => `${leaf.path.join('.')}=${leaf.value}`)).toEqual(expected);
  expect(leaves.filter((leaf) => typeof leaf.value !== 'string' || leaf.path.includes(''))).toEqual([]);
});
