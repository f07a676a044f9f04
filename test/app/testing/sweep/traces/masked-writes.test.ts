import { expect, test } from 'vitest';
import type { Dataset } from '../../../../../src/model/dataset.ts';
import type { RunFacts } from '../../../../../src/app/testing/sweep/traces/compare-before.ts';
import { listMaskedWrites } from '../../../../../src/app/testing/sweep/traces/masked-writes.ts';
import { listDeviations, listMiscounted } from '../../../../../src/app/testing/sweep/traces/suspects.ts';
import { data, nowMs, text } from '../datasets/builders.ts';
import { afterTrap, siteOf, succeeded, traceOf } from './script.ts';

const numbers = ['t.v', 't.doc.n', 'jobs.attempts', 'k', 'h.n', 'ids.<id>'];
const randomFields = [...numbers, 't.name', 't.doc.salt', 'h.salt'].map((name) => {
  const [owner = '', ...path] = name.split('.');
  return { owner, name, field: path.join('.'), isNumeric: numbers.includes(name) };
});
const facts: RunFacts = { ...succeeded, randomFields };
const wholeTable = ['t.v', 't.doc.n', 't.name', 't.doc.salt'];

test.for([
  ['usual', 'incr t 1', []],
  ['repeated', 'incr t 1', ['t.v']],
  ['repeated', 'incr u 1', []],
  ['repeated', 'set t 1', []],
  ['lost', 'set t 1', ['t.v']],
  ['lost', 'mark t 1', []],
  ['lost', 'add t a', wholeTable],
  ['repeated', 'add t a', []],
  ['lost', 'drop t a', []],
  ['repeated', 'call t', ['t.v', 't.doc.n']],
  ['repeated', "update t set name = name || 'x'", ['t.name']],
  ['repeated', 'update t set doc = doc || 1', ['t.doc.n']],
  ['repeated', 'update t set v = (select max(n) from t), name = 1', ['t.v']],
  ['repeated', 'update t set v = (select max(n) from u)', []],
  ['repeated', 'update jobs set attempts = attempts + 1', []],
  ['lost', 'update jobs set attempts = attempts + 1', ['jobs.attempts']],
  ['repeated', 'INCR k', ['k']],
  ['repeated', 'SET k 1', []],
  ['repeated', 'HINCRBY k n 1', ['k']],
  ['repeated', 'HINCRBY h n 1', ['h.n']],
  ['repeated', 'HINCRBY h other 1', []],
  ['repeated', 'HINCRBY ids 7 1', ['ids.*']],
  ['repeated', 'ZINCRBY h 1 n', ['h.n', 'h.salt']],
  ['lost', 'HSET k n 1', ['k']],
] as const)('a %s `%s` may have changed the random fields %j', ([how, write, expected]) => {
  const trapped = { repeated: `${write}!; ${write}`, usual: `${write}!`, lost: `${write}?` }[how];
  expect(listMaskedWrites(siteOf(write, trapped), facts)).toEqual(expected);
});

test('a failed run may lack a write, but must not repeat one', () => {
  const list = (trapped: string) =>
    listMaskedWrites(siteOf('incr t 1', trapped), { ...facts, hasSucceeded: false });
  expect(['incr t 1?', 'incr t 1!; incr t 1'].map(list)).toEqual([[], ['t.v']]);
});

test('a retry that reads first and writes another value puts only the random numbers in doubt', () => {
  const write = (value: number) => `update t set v = ${value}, name = 1`;
  expect(listMaskedWrites(siteOf(write(1), `${write(1)}!; get t; ${write(2)}`), facts)).toEqual(['t.v']);
});

test.for([
  ['add t a', []],
  ['set t 1', ['t.v']],
  ['SET k 1', ['k']],
  ['LPOP k', []],
] as const)('a `%s` that the run skips after the trap may have changed %j', ([write, expected]) => {
  expect(listMaskedWrites(listMiscounted(afterTrap(write, ''), true)[0]!, facts)).toEqual(expected);
});

test.for([
  ['incr t #', ['t.v']],
  ['set t #', []],
  ['update jobs set attempts = attempts + #', []],
] as const)('another value in `%s` may have changed %j', ([write, expected]) => {
  const site = afterTrap(write.replace('#', '1'), `${write.replace('#', '2')}; get t`);
  expect(listMaskedWrites(listDeviations(site, facts)[0]!, facts)).toEqual(expected);
});

const script = 'EVAL s 1 k';
const [five, six] = [data(text('k', 5)), data(text('k', 6))];
const stamped = (seconds: number) => data(text('k', `5 at ${nowMs / 1000 + seconds}`));
const unread = { ...five, unread: [{ name: 'k', reason: 'it is locked' }] };

// `data`: that of each snapshot, and then that at the end.
test.for<[name: string, later: string, data: Dataset[], isInDoubt: boolean]>([
  ['has changed nothing', `@; ${script}; @`, [five, five, six], false],
  ['has changed nothing until the end', `@${script}`, [five, five], false],
  ['has changed only a time', `@; ${script}`, [stamped(0), stamped(1)], false],
  [
    'has changed nothing beside another key',
    `@; ${script}; SET b 1`,
    [five, data(text('k', 5), text('b', 1))],
    false,
  ],
  ['has changed nothing before the next write', `@; ${script}; @SET k 6`, [five, five, six], false],
  ['has changed the value', `@${script}; @`, [five, six, five], true],
  ['has no snapshot before it', `${script}; @`, [five, five], true],
  ['has no snapshot before the next write', `@; ${script}; SET k 5; @`, [five, five, five], true],
  ['comes after another write', `@; SET k 5; @${script}`, [five, five, five], true],
  ['comes twice', `@; ${script}; @${script}`, [five, five, five], true],
  ['has a snapshot that is incomplete', `@; ${script}`, [unread, five], true],
])('whether a random number is in doubt if the repeat of a script %s', ([, later, all, isInDoubt]) => {
  const site = siteOf(script, traceOf(`${script}!; ${later}`, ...all));
  expect(listMaskedWrites(site, { ...facts, end: all.at(-1) })).toEqual(isInDoubt ? ['k'] : []);
});
