import { expect, test } from 'vitest';
import { CleanRuns } from '../../../../../src/app/testing/sweep/datasets/clean-runs.ts';
import { traceOf } from '../traces/script.ts';
import { data, expiring, hash, learn, table, text, trapped, uuid } from './builders.ts';

const salts = ['9f86d081884c7d65', '2c26b46b68ffc68f', 'fcde2b2edba56bf4'] as const;
const options = (draw: string, value: string, state = 'x') =>
  data(table('options', 'name value', ['salt', draw], ['credits', value]), table('locks', 'v', [state]));

test.for([
  ['12345678', '87654321', true],
  ['1234567', '7654321', false],
  ['abcdefgh', 'hgfedcba', false],
  ['order-1234567', 'order-7654321', false],
  ['1234567@example.org', '7654321@example.org', false],
  ['a-12345678-z', 'a-87654321-z', true],
] as const)('draws such as %s and %s never recur by chance: %s', ([first, second, expected]) => {
  const { randomValues } = learn(options(first, 'x'), { second: options(second, 'x') });
  expect(randomValues.hasUniqueDraws('options.value')).toBe(expected);
});

// The draws are 40 and 60, so each number from 15 to 125 may be another one.
test.for([
  ['14', '13', 'differs'],
  ['15', '13', 'equal'],
  ['125', '127', 'equal'],
  ['126', '127', 'differs'],
  ['126', '125', 'equal'],
  ['1e2', '127', 'differs'],
] as const)('beside random numbers, a value of %s that becomes %s gives: %s', ([clean, found, verdict]) => {
  const runs = learn(options('40', clean), { second: options('60', clean), made: 'a b' });
  expect(runs.compare(options('50', found), ...trapped.repeated).verdict).toBe(verdict);
});

test('a value that a clean run has drawn in another row may be a draw', () => {
  const runs = learn(options('red', 'red'), { second: options('blue', 'red'), made: 'a b' });
  expect(runs.compare(options('red', 'green'), ...trapped.repeated).verdict).toBe('equal');
});

const [debit, lock] = ['incr options 1', 'set locks 1'];

test.for<[name: string, script: string, verdict: string, more?: { onlyOverwrites?: true; state?: string }]>([
  ['its table has a repeated commit', `${debit}; ${debit}; ${lock}`, 'twice'],
  ['the repeat only assigns values', `${debit}; ${debit}; ${lock}`, 'doubt', { onlyOverwrites: true }],
  ['another table has a repeated commit', `${debit}; ${lock}; ${lock}`, 'doubt'],
  ['its table lacks a commit', lock, 'absent', { onlyOverwrites: true }],
  ['another table lacks a commit', debit, 'doubt'],
  ['the commits tell nothing', `${debit}; ${debit}`, 'doubt'],
  ['a repeat comes with a harmless difference', `${debit}; ${debit}; ${lock}`, 'twice', { state: 'y' }],
  ['the usual commits come with one', `${debit}; ${lock}`, 'differs', { state: 'y' }],
  ['a repeat comes with a double write elsewhere', `${debit}; ${debit}; ${lock}`, 'twice', { state: 'xx' }],
])('a wrong counter in a column with random values, if %s', ([, script, expected, more = {}]) => {
  const made = traceOf(`${debit}; ${lock}`);
  const runs = new CleanRuns({
    start: data(),
    ends: [options(salts[0], '99'), options(salts[1], '99')],
    commits: [made, made],
    ignore: [],
  });
  const found = options(salts[2], '98', more.state);
  const { verdict, needsStrict, places } = runs.compare(found, 'lose-reply', { ...traceOf(script), ...more });
  expect(needsStrict ? 'doubt' : verdict).toBe(expected);
  expect(places).toEqual([more.state === 'xx' || expected === 'differs' ? 'locks.v' : 'options.value']);
});

test('a column with random values may also hold an id that has shifted', () => {
  const run = (at: number, id: number) =>
    data(table('users', 'id', [id]), ...options(salts[at]!, String(id)).tables);
  expect(
    learn(run(0, 1), { second: run(1, 1), made: 'a b' }).compare(run(2, 2), ...trapped.repeated).verdict,
  ).toBe('equal');
});

test('the random fields are those that vary or expire, and some are numbers', () => {
  const run = (n: number) =>
    data(
      hash('h', {
        n: `${n}`,
        money: `$${n}.00`,
        salt: salts[n]!,
        word: 'ab'[n]!,
        mixed: 'a5'[n]!,
        token: uuid(n),
        same: '1',
      }),
      expiring(text('limit:7', 1), 5),
      expiring(text('ignored', 1), 5),
      text('plain', 1),
    );
  const { randomFields } = learn(run(0), { second: run(1), ignore: ['ignored'] });
  expect(Object.fromEntries(randomFields.map(({ name, isNumeric }) => [name, isNumeric]))).toEqual({
    'h.n': true,
    'h.money': true,
    'h.salt': false,
    'h.word': false,
    'h.mixed': true,
    'h.token': false,
    'limit:*': false,
  });
});
