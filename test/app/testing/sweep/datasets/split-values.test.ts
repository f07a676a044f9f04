import { expect, test } from 'vitest';
import type { Dataset } from '../../../../../src/model/dataset.ts';
import { data, hash, learn, stamp, table, text } from './builders.ts';

const draws = ['7f3a9c01d2', 'c24e88b5a7', '90d1be7233', '5a6f03c4e9'] as const;
type Program = (one: string, other: string) => Dataset;

/** Each clean run has one value in both places, and the trapped run has two. */
function findSplit(program: Program, values: readonly string[] = draws, ignore: string[] = []) {
  const [first, second, one, other] = values as typeof draws;
  const clean = learn(program(first, first), { second: program(second, second), ignore });
  expect(clean.findSplit(program(one, one))).toBeUndefined();
  return clean.findSplit(program(one, other));
}

const columns: Program = (one, other) => data(table('a', 'v', [one]), table('b', 'v', [other]));

test.for<[string, Program, string[]]>([
  ['two columns', columns, ['a.v', 'b.v']],
  ['a column and a URL', (one, other) => columns(one, `https://x.test/?t=%2B${other}&n=1`), ['a.v', 'b.v']],
  [
    'a column and a longer word',
    (one, other) => columns(one, `order-${other.toUpperCase()}`),
    ['a.v', 'b.v'],
  ],
  ['a column and JSON', (one, other) => columns(one, `{"to":{"token":"${other}"}}`), ['a.v', 'b.v.to.token']],
  [
    'one of two rows',
    (one, other) => data(table('a', 'v', [one]), table('b', 'n v', [1, one], [2, other])),
    ['a.v', 'b.v'],
  ],
  [
    'columns that hold other random values too',
    (one, other) => data(table('a', 'v', [one], [`${one.slice(4)}aa`]), table('b', 'v', [other])),
    ['a.v', 'b.v'],
  ],
  [
    'a column and the name of a key',
    (one, other) => data(table('a', 'v', [one]), text(`session:${other}`, 1)),
    ['a.v', 'session:*'],
  ],
  [
    'a key and the name of a field',
    (one, other) => data(text('last', one), hash('sessions', { [other]: 'ada' })),
    ['last', 'sessions'],
  ],
])('a value can split between %s', ([, program, places]) => {
  expect(findSplit(program)?.places.toSorted()).toEqual(places);
});

test('the sentence shows the value that has no partner', () => {
  expect(findSplit(columns)?.details).toEqual([
    "a random value has split: a.v has '90d1be7233', which b.v lacks; after a clean run they match",
  ]);
});

test('two copies of a path have split although they still share the id of their user', () => {
  const paths = ['a1', 'b2', 'c3', 'c3'].map((user, at) => `uploads/${user.repeat(4)}/${draws[at]}.png`);
  expect(findSplit(columns, paths)).toBeDefined();
});

test('a code of six digits is found in a longer name', () => {
  const codes = ['481920', '730164', '295573', '618042'];
  expect(findSplit((one, other) => columns(one, `otp_${other}`), codes)).toBeDefined();
});

test('thousands of keys with one random value do not make millions of links', () => {
  const imported: Program = (one, other) =>
    data(table('imports', 'v', [other]), ...Array.from({ length: 5000 }, (_, at) => text(`sku${at}`, one)));
  expect(findSplit(imported)?.places).toContain('imports.v');
});

test("one user's id in many columns does not crowd out the link of a token", () => {
  const wide: Program = (one, other) => {
    const user = `${one.slice(3)}a1b2`;
    const owned = Array.from({ length: 40 }, (_, at) => table(`t${at}`, 'a b c', [user, user, user]));
    return data(...owned, table('x', 'v', [one]), table('y', 'v', [other]));
  };
  expect(findSplit(wide)?.places).toEqual(['x.v', 'y.v']);
});

test('UUIDs differ although they begin with the same time, and equal their form without hyphens', () => {
  const uuids = ['aa11', 'aa12', 'bb13', 'bb14'].map(
    (part) => `019b83${part.slice(0, 2)}-${part}-7000-8000-00000000${part}`,
  );
  expect(findSplit((one, other) => columns(one, other.replaceAll('-', '')), uuids)).toBeDefined();
  expect(findSplit(columns, uuids)).toBeDefined();
});

test.for<[string, readonly string[]]>([
  ['times', [1.111111, 2.222222, 3.333333, 4.444444].map(stamp)],
  ['Unix times', ['1800000001', '1800000002', '1800000003', '1800000004']],
  ['dice', ['3', '4', '5', '6']],
  ['names from a list', ['Johnson', 'Williams', 'Martinez', 'Anderson']],
  ['a value of both clean runs', [draws[0], draws[0], draws[2], draws[3]]],
])('no link is made of %s', ([, values]) => {
  expect(findSplit(columns, values)).toBeUndefined();
});

test('a partner that is only absent is no split, and --ignore on one end drops the link', () => {
  const cached: Program = (one, other) =>
    data(
      table('a', 'v', [one], [`${one.slice(4)}aa`]),
      table('b', 'v', [`${one.slice(4)}aa`], ...(one === other ? [[one]] : [])),
    );
  expect(findSplit(cached)).toBeUndefined();
  expect(findSplit(columns, draws, ['b.v'])).toBeUndefined();
});
