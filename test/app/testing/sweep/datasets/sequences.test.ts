import { expect, test } from 'vitest';
import type { DataKey } from '../../../../../src/model/dataset.ts';
import {
  findNewIds,
  findSequenceColumns,
  readCounters,
} from '../../../../../src/app/testing/sweep/datasets/sequences.ts';
import { data, hash, list, table, text } from './builders.ts';

const referring = (name: string, column: string, target: string) => ({
  ...table(name, column),
  references: [{ column, table: target.split('.')[0]!, target: target.split('.')[1]! }],
});

test('foreign keys hold the numbers of a sequence, also through other foreign keys', () => {
  const end = data(
    referring('lines', 'owner', 'carts.user'),
    referring('carts', 'user', 'users.id'),
    referring('mails', 'to', 'users.mail'),
    referring('admins', 'id', 'users.id'),
    table('users', 'id mail'),
  );
  expect(
    Array.from(findSequenceColumns(data(), end), ([name, { isReference }]) => [name, isReference]),
  ).toEqual([
    ['admins.id', false],
    ['users.id', false],
    ['carts.user', true],
    ['lines.owner', true],
  ]);
});

const users = (...ids: number[]) => data(table('users', 'id', ...ids.map((id) => [id])));

test.for([
  ['the usual ids', users(1), users(1, 2), '2', ''],
  ['a skipped id', users(1), users(1, 3), '3,2', '3,2'],
  ['another table', users(1), data(table('orders', 'id', [7]), ...users(1, 2).tables), '2', ''],
  ['a dropped table', users(1), data(), '2', ''],
  ['a table with another column', users(1), data(table('users', 'id name', [1, 'x'], [2, 'y'])), '2', ''],
  ['a column before the id', data(table('users', 'n id', [2, 1])), users(1, 2), '2', ''],
] as const)('the new ids of a run with %s', ([, start, found, all, shifted]) => {
  const ids = findNewIds(start, users(1, 2), found);
  expect([[...ids.all].join(), [...ids.shifted].join()]).toEqual([all, shifted]);
});

/** `n=2 job:2` is a counter and a key with its value in the name. */
const keys = (words: string) =>
  data(...words.split(' ').map((word): DataKey => text(word.split('=')[0]!, word.split('=')[1] ?? 'x')));

test.for([
  ['n=1', 'n=2 job:2', 'n=2 job:2', '2', []],
  ['n=1', 'n=2 job:2', 'n=3 job:3', '2,3', ['n']],
  ['n=1', 'n=2', 'n=3', '', []],
  ['n=1', 'n=2 job:2', 'n=3 mail:3', '', []],
  ['n=1', 'n=2 job:2 job:3', 'n=3 job:2 job:3', '', []],
  ['n=1 job:3=a', 'n=2 job:2', 'n=3 job:3=b', '', []],
  ['job:id=1', 'job:id=2', 'job:id=3', '2,3', ['job:id']],
  ['job:id=1', 'job:id=3', 'job:id=2', '', []],
  ['job:id=1 n=1', 'job:id=1 n=2', 'job:id=2 n=2', '', []],
  ['job:id=0', 'job:id=00', 'job:id=2', '', []],
  ['job:id=1', 'job:id=2', 'job:id=100002', '', []],
] as const)(
  'from %s, with %s in a clean run, %s has drawn the ids "%s"',
  ([start, clean, found, all, counters]) => {
    const ids = findNewIds(keys(start), keys(clean), keys(found));
    expect([[...ids.all].join(), ids.counters]).toEqual([all, counters]);
  },
);

test('only a string with a small whole number is a counter', () => {
  const all = [
    text('a', 7),
    text('b', 'x'),
    text('c', 1e9),
    hash('h', { n: '7' }),
    hash('e', {}),
    list('q', '7'),
  ];
  expect([...readCounters(all)]).toEqual([['a', 7]]);
});
