import { expect, test } from 'vitest';
import type { Dataset } from '../../../../../src/model/dataset.ts';
import { describeLeftOut } from '../../../../../src/app/testing/sweep/datasets/clean-runs.ts';
import { expiresSoon } from '../../../../../src/app/testing/sweep/datasets/masks.ts';
import { RandomNames } from '../../../../../src/app/testing/sweep/datasets/random-names.ts';
import {
  data,
  expiring,
  hash,
  learn,
  list,
  nowMs,
  stamp,
  table,
  tell,
  text,
  trapped,
  uuid,
} from './builders.ts';

const a = text('a', 1);

test('a key expires soon if it has at most 10 s left', () => {
  expect([a, expiring(a, 10), expiring(a, 10.001)].map((key) => expiresSoon(key, data()))).toEqual([
    false,
    true,
    false,
  ]);
});

test.for([
  ['user xc', 'user *'],
  ['user old', 'user old'],
  ['user admin', 'user admin'],
  ['cart xc', 'cart xc'],
  ['user xc name', 'user xc name'],
  ['trace xc 1', 'trace xc 1'],
] as const)('beside random names of users, `%s` becomes `%s`', ([name, expected]) => {
  const split = (...names: string[]) => names.map((one) => one.split(' '));
  const names = new RandomNames(
    () => split('user old'),
    split('user xa', 'user admin', 'trace xa 1'),
    split('user xb', 'user admin'),
  );
  expect(names.mask(name.split(' ')).join(' ')).toBe(expected);
});

const numbered = (n: number) => data(text(`slot:${n}`, 'x'), text(`slot:${n + 1}`, 'y'));
const slots = (...values: string[]) => data(...values.map((value, at) => text(`slot:${at}`, value)));

test.for<[first: Dataset, second: Dataset, found: Dataset, ...lines: string[]]>([
  [data(a), data(a), data(a)],
  [
    data(text('a', 'eyJh.eyJa.x')),
    data(text('a', 'eyJh.eyJb.x')),
    data(text('a', 'eyJh.eyJc.x')),
    'timestamps: a',
  ],
  [
    data(text('a', '08:00:00')),
    data(text('a', '08:00:00')),
    { ...data(text('a', '08:00:01')), readAtMs: nowMs + 1000 },
    'timestamps: a',
  ],
  [
    data(text('a', stamp(0))),
    data(text('a', 'never')),
    data(text('a', stamp(1))),
    'different in the clean runs: a',
  ],
  [data(expiring(a, 5)), data(expiring(a, 5)), data(), 'about to expire: a'],
  [data(), data(), data(expiring(a, 5)), 'about to expire: a'],
  [data(text('job:id', 1)), data(text('job:id', 1)), data(text('job:id', 2)), 'sequences: job:id'],
  [data(list('q', 'x')), data(list('q', 'x', 'x')), data(), 'different in the clean runs: q'],
  [slots('x', 'y'), slots('y', 'x'), numbered(5), 'different in the clean runs: the numbers in slot:*'],
])('a comparison says what it has not compared: %#', ([first, second, found, ...lines]) => {
  const clean = learn(first, { second });
  expect(tell(clean, found, 'lose-reply')).toBe('equal');
  expect(describeLeftOut(clean.leftOut)).toEqual(lines);
});

test('a key that is compared is not listed as left out', () => {
  const clean = learn(data(a));
  expect(clean.compare(data(), 'lose-request').verdict).toBe('absent');
  expect(clean.leftOut).toEqual([]);
});

test('it counts whether a random field is there, unless that is random too', () => {
  const run = (fields: Record<string, string>) => data(hash('h', { n: '1', ...fields }));
  const judge = (second: Record<string, string>) =>
    learn(run({ salt: 'xa' }), { second: run(second) }).compare(run({}), 'lose-request').verdict;
  expect([{ salt: 'xb' }, {}].map(judge)).toEqual(['absent', 'equal']);
});

const brief = expiring(text('quota:1', 'x'), 5);
const quota = (value: string, n = 2) => text(`quota:${n}`, value);

test.for([
  ['has no TTL', [quota('x')], [quota('y')], 'differs'],
  ['is new, and has no TTL', [], [quota('y')], 'differs'],
  ['is new, and has a TTL', [], [expiring(quota('y'), 3600)], 'equal'],
  [
    'has a new id in its name',
    [table('t', 'id', [2]), quota('x')],
    [table('t', 'id', [2]), quota('y')],
    'equal',
  ],
  ['has another name', [expiring(text('code', 'x'), 30)], [expiring(text('code', 'y'), 30)], 'differs'],
] as const)('whether a short-lived key hides a key beside it that %s', ([, clean, found, verdict]) => {
  expect(learn(data(brief, ...clean)).compare(data(...found), 'lose-reply').verdict).toBe(verdict);
});

test('a key beside a short-lived one counts only if it outlives the next minute in both clean runs', () => {
  const run = (value: string, seconds: number) => data(brief, expiring(quota(value), seconds));
  expect(learn(run('x', 30), { second: run('x', 3600) }).compare(run('y', 3600), 'lose-reply').verdict).toBe(
    'equal',
  );
});

test.for([
  ['a member of a list', (id: number) => list('q', String(id)), 'equal'],
  ['a field of a hash', (id: number) => hash('h', { [id]: 'x' }), 'equal'],
  ['a field inside JSON', (id: number) => table('t', 'doc', [`{"${id}":"x"}`]), 'equal'],
  ['a padded number', (id: number) => text('a', `INV-00${id}`), 'equal'],
  ['two digits', (id: number) => text('a', `day 0${id}`), 'differs'],
  ['a string', (id: number) => text('a', id), 'differs'],
  [
    'a count in a stream',
    (id: number) => ({ name: 's', members: [[['n', String(id)] as const]] }),
    'differs',
  ],
  ['the name of a column', (id: number) => table('t', `c${id}`, ['x']), 'differs'],
  ['the name of a table', (id: number) => table(`t_${id}`, 'v', ['x']), 'differs'],
] as const)('whether %s may be a shifted id', ([, make, verdict]) => {
  const run = (id: number) => data(table('users', 'id', [id]), make(id));
  const compared = learn(run(1), { made: 'a b' }).compare(run(2), ...trapped.usual);
  expect(compared.verdict === 'equal' ? 'equal' : 'differs').toBe(verdict);
});

test('tables whose names differ in a number share no random column', () => {
  const run = (salt: string, state: string) => data(table('t_1', 'v', [salt]), table('t_2', 'v', [state]));
  expect(
    learn(run('xa', 'paid'), { second: run('xb', 'paid') }).compare(run('xc', 'new'), 'lose-request').verdict,
  ).toBe('absent');
});

test.for([
  ['a UUID of only the first clean run', uuid(1), uuid(2), uuid(3), 'equal'],
  ['a UUID of both clean runs', uuid(1), uuid(1), uuid(3), 'differs'],
  ['a Unix time within 400 days', '1834559998', '1834559998', '1834559999', 'equal'],
  ['a later one', '1834559998', '1834559998', '1834560000', 'differs'],
] as const)('whether a text may differ in %s', ([, first, second, found, verdict]) => {
  const run = (value: string) => data(text('a', `is ${value}`));
  expect(learn(run(first), { second: run(second) }).compare(run(found), 'lose-reply').verdict).toBe(verdict);
});

test.for([
  ['h.n', []],
  ['h', []],
  ['a.', ['a.']],
  ['public.a', ['public.a']],
  ['h.m', ['h.m']],
] as const)('--ignore %s is right if it names data, even data that never change', ([name, unmatched]) => {
  const same = data(a, hash('h', { n: '1' }), list('q', 'x'));
  const sentences = learn(same, { start: same, ignore: [name] }).listUnmatched();
  expect(sentences.map((sentence) => sentence.split(' ')[1])).toEqual(unmatched);
});

test.for([
  ['the same data', data(a, table('t', 'v')), true],
  ['another row of an ignored table', data(a, table('t', 'v', [1])), true],
  ['another value', data(text('a', 2), table('t', 'v')), false],
  ['a key with the name of the ignored table', data(a, text('t', 1), table('t', 'v')), false],
  ['unread data', { ...data(a, table('t', 'v')), unread: [{ name: 'b', reason: 'it is locked' }] }, false],
] as const)('whether a run has left the start untouched, with %s', ([, found, expected]) => {
  expect(learn(data(), { start: data(a, table('t', 'v')), ignore: ['public.t'] }).isUntouched(found)).toBe(
    expected,
  );
});

test('a clean run is blind only if it changes nothing visible, and no doubt explains that', () => {
  const unread = { ...data(), unread: [{ name: 'b', reason: 'it is locked' }] };
  expect([data(), data(a), unread].map((end) => learn(end).isBlind)).toEqual([true, false, false]);
});

test('a key may be absent if all its fields are ignored', () => {
  expect(tell(learn(data(hash('h', { n: '1' })), { ignore: ['h.n'] }), data(), 'lose-request')).toBe('equal');
});

test('a key that a slow run may have outlived still counts if it is there', () => {
  const lock = (owner: string) => data(expiring(text('lock', owner), 15));
  expect(learn(lock('a')).compare(lock('b'), 'lose-reply', undefined, 16_000).verdict).toBe('differs');
});
