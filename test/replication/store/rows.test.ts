import { expect, test } from 'vitest';
import { addHash } from '../../../src/lib/hash.ts';
import type { RowChange } from '../../../src/replication/log/entry.ts';
import {
  asKeyChange,
  changesOf,
  describeMisfit,
  digestAfter,
  digestAfterKey,
  inverse,
  keyChange,
  keysWritten,
  pairHash,
  rowHash,
} from '../../../src/replication/store/rows.ts';

test('a pair has the hash of its row, whatever character its key or its value contains', () => {
  const texts = Array.from({ length: 0x10000 }, (_, unit) => `a${String.fromCharCode(unit)}`);
  const differs = (key: string, value: string) => pairHash(key, value) !== rowHash('kv', { key, value });
  expect([...texts, '', '😀'].filter((text) => differs(text, 'v') || differs('k', text))).toEqual([]);
});

const [ann, bob] = [
  { id: 1, name: 'ann' },
  { id: 1, name: 'bob' },
];
const rename = { table: 'users', old: ann, new: bob };

test.for([
  [null, ann],
  [ann, bob],
  [ann, null],
] as const)('the digest follows a change from %j to %j', ([old, now]) => {
  const digestWith = (row: typeof ann | null) => (row === null ? 7 : addHash(7, rowHash('users', row)));
  expect(digestAfter(digestWith(old), { table: 'users', old, new: now })).toBe(digestWith(now));
});

test.for([
  [null, 'a'],
  ['a', '"'],
  ['"', null],
] as const)('the digest follows a key from %j to %j as it follows its row', ([old, now]) => {
  for (const key of ['x', '"'])
    expect(digestAfterKey(7, { key, old, new: now })).toBe(digestAfter(7, keyChange(key, old, now)));
});

test('the inverse of changes has the last one first, with rows and rowids swapped', () => {
  expect(inverse([rename, { ...rename, rowids: [4, 5] }])).toEqual([
    { table: 'users', old: bob, new: ann, rowids: [5, 4] },
    { table: 'users', old: bob, new: ann },
  ]);
});

test('an entry that changes the schema names its rows, and not its statements', () => {
  expect(changesOf({ kind: 'schema', steps: ['CREATE TABLE t (a)', rename] })).toEqual([rename]);
});

const pair = { key: 'x', value: '1' };

test.for<RowChange>([
  { table: 'users', old: pair, new: null },
  { table: 'kv', old: { key: 1, value: '1' }, new: null },
  { table: 'kv', old: { key: 'x', value: 1 }, new: pair },
  { table: 'kv', old: pair, new: { key: 'y', value: '1' } },
])('%j is no change of a key', (change) => {
  expect(asKeyChange(change)).toBeNull();
});

test('an entry names the keys of its operation, or of its rows in kv', () => {
  const changes = [
    keyChange('a', null, '1'),
    keyChange('b', '1', null),
    { table: 'users', old: pair, new: null },
    { ...rename, table: 'kv' },
  ];
  expect(keysWritten({ kind: 'rows', changes })).toEqual(['a', 'b']);
  expect(keysWritten({ kind: 'operation', op: { kind: 'del', keys: ['c', 'd'] } })).toEqual(['c', 'd']);
});

test('a misfit names its row by the key, or by all values if there is none', () => {
  expect(describeMisfit(rename, ['id'])).toBe('users 1 is not as it was before the entry');
  expect(describeMisfit({ ...rename, old: null }, [])).toBe('users 1, "bob" already exists');
  expect(() => describeMisfit({ ...rename, old: null, new: null }, [])).toThrow('a change has a row');
});
