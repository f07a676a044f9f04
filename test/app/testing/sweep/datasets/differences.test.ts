import { expect, test } from 'vitest';
import type { DataKey, DataTable } from '../../../../../src/model/dataset.ts';
import { describeLeftOut } from '../../../../../src/app/testing/sweep/datasets/clean-runs.ts';
import { data, expiring, hash, learn, list, stamp, table, text, uuid } from './builders.ts';

type Part = DataKey | DataTable;
const [a, q] = [text('a', 1), list('q', 'x')];
const same = (length: number): string => 'x'.repeat(length);
const byUuid = (n: number, header: string, ...values: string[]): DataTable => ({
  ...table('t', `id ${header}`, [uuid(n), ...values]),
  serial: [],
});

test.for<[clean: Part[], found: Part[], ...sentences: string[]]>([
  [[a], [], 'a does not exist; the clean run left 1'],
  [[], [a], 'a is 1; the clean run left no such key'],
  [[], [expiring(a, 60)], 'a is 1; the clean run left no such key'],
  [[], [text('a', stamp(0))], `a is '${stamp(0)}'; the clean run left no such key`],
  [[a], [expiring(a, 60)], 'a has a TTL; the clean run left none'],
  [[q], [expiring(q, 60)], 'q has a TTL; the clean run left none'],
  [[expiring(q, 60)], [q], 'q has no TTL; the clean run left one'],
  [[q], [list('q', 'y')], "q: missing member 'x'", "q: extra member 'y'"],
  [
    [q, list('r', 'x')],
    [list('q', 'x', 'y'), list('r', 'x')],
    "q has 2 members; the clean run left 1; extra: 'y'",
  ],
  [[text('a', '[1]')], [text('a', '[1,1]')], 'a has 2 values; the clean run left 1'],
  [[text('a', '[1,2]')], [text('a', '[1,3]')], "a is '1, 3'; the clean run left '1, 2'"],
  [
    [text('a', `${same(29)}a`)],
    [text('a', `${same(29)}b`)],
    `a is '${same(29)}b'; the clean run left '${same(29)}a'`,
  ],
  [
    [text('a', `${same(30)}a`)],
    [text('a', `${same(30)}b`)],
    `a is '…${same(10)}b'; the clean run left '…${same(10)}a'`,
  ],
  [[hash('h', { m: '1', n: '2' })], [hash('h', { m: '1' })], 'h: n is not set; the clean run left 2'],
  [[hash('h', { m: '1' })], [hash('h', { m: '1', n: '2' })], 'h: n is 2; the clean run left none'],
  [[table('t', 'doc', ['{"a":1}'])], [table('t', 'doc', ['{"a":2}'])], 't: doc.a is 2; the clean run left 1'],
  [[table('t', 'v', [1])], [table('t', 'v', [null])], 't: v is null; the clean run left 1'],
  [
    [table('t', 'v a b c', [1, null, 3, 4])],
    [table('t', 'v a b c', [2, null, 3, 4])],
    't a=null, b=3: v is 2; the clean run left 1',
  ],
  [
    [table('t', 'a id v', ['x', 1, 1])],
    [table('t', 'a id v', ['x', 1, 2])],
    't id=1: v is 2; the clean run left 1',
  ],
  [
    [table('t', 'id token v', [1, uuid(1), 1])],
    [table('t', 'id token v', [1, stamp(0), 1])],
    `t id=1: token is '${stamp(0)}'; the clean run left '${uuid(1)}'`,
  ],
  [
    [table('t', 'id at v', [1, stamp(0), 1], [2, stamp(0), 5])],
    [table('t', 'id at v', [1, stamp(0), 2])],
    't id=1: v is 2; the clean run left 1',
    't has 1 row; the clean run left 2; missing: id=2, v=5',
  ],
  [
    [table('t', 'a v', ['x', 1])],
    [table('t', 'a v', ['y', 3], ['x', 2])],
    "t a='x': v is 2; the clean run left 1",
    "t has 2 rows; the clean run left 1; extra: a='y', v=3",
  ],
  [
    [table('t', 'id v')],
    [table('t', 'id v', [12_345_678_901, 1])],
    't has 1 row; the clean run left 0; extra: id=12345678901, v=1',
  ],
  [
    [table('t', 'id v')],
    [table('t', 'id v', [123_456_789_012, 1])],
    't has 1 row; the clean run left 0; extra: v=1',
  ],
  [
    [table('t', 'buyer v'), table('users', 'id')],
    [table('t', 'buyer v', [7, 1]), table('users', 'id')],
    't has 1 row; the clean run left 0; extra: v=1',
  ],
])('a difference is told as a sentence: $2', ([clean, found, ...sentences]) => {
  expect(learn(data(...clean)).compare(data(...found), 'lose-request').differences).toEqual(sentences);
});

test('a row with a new UUID as its key is named by its first other column that is not masked', () => {
  const row = (n: number, state: string) => data(byUuid(n, 'state at name', state, stamp(0), 'ann'));
  const clean = learn(row(1, 'paid'), { second: row(2, 'paid') });
  expect(clean.compare(row(3, 'new'), 'lose-request').differences).toEqual([
    "t name='ann': state is 'new'; the clean run left 'paid'",
  ]);
});

test('a row with a new UUID in another column is named by its key', () => {
  const row = (n: number, v: number) => data(table('t', 'id token name v', [1, uuid(n), 'ann', v]));
  expect(learn(row(1, 1), { second: row(2, 1) }).compare(row(3, 2), 'lose-reply').differences).toEqual([
    't id=1: v is 2; the clean run left 1',
  ]);
});

test('lists with random names are counted together', () => {
  const clean = learn(data(list('q:xa', 'm')), { second: data(list('q:xb', 'm')) });
  expect(clean.compare(data(list('q:xc', 'm', 'm')), 'lose-reply').differences).toEqual([
    "q:xc has 2 members; the clean run left 1; extra: 'm'",
  ]);
});

test('a comparison counts all differences, and tells twenty, of each table in turn', () => {
  const run = (value: string) =>
    data(table('log', 'n v', ...Array.from({ length: 51 }, (_, n) => [n, value])), text('a', value));
  const { count, differences, places } = learn(run('x')).compare(run('y'), 'lose-reply');
  expect([count, differences.length, places]).toEqual([52, 20, ['log.v', 'a']]);
  expect(differences[1]).toBe("a is 'y'; the clean run left 'x'");
});

test.for([
  ['abcdefgh', 'timestamps: a, b, c, d, e, f, g, h'],
  ['abcdefghij', 'timestamps: a, b, c, d, e, f, g, h and 2 more'],
] as const)('a line of fields that are not compared names at most eight: %s', ([names, line]) => {
  expect(describeLeftOut(Array.from(names, (name) => ({ name, reason: 'timestamp' })))).toEqual([line]);
});
