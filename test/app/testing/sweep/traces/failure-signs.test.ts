import { expect, test } from 'vitest';
import { CacheKeys } from '../../../../../src/app/testing/sweep/datasets/cache-keys.ts';
import {
  findExactRepeat,
  findLeftTime,
  findUsualNext,
  hasFollowedUp,
  hasRetried,
  hasSwappedWorkers,
  measureExtent,
  reachesMigration,
  stopsAtLock,
} from '../../../../../src/app/testing/sweep/traces/failure-signs.ts';
import { data, nowMs, text } from '../datasets/builders.ts';
import { siteOf, traceOf } from './script.ts';

test.for([
  ['add t a', 'get t', true],
  ['add t a', 'get u', false],
  ['add t a', 'lock table t', false],
  ['add t a', 'select pg_xact_status(7)', true],
  ['add t a', 'select txid_status(7)', true],
  ['add t a', 'select now()', false],
  ['call t', 'call t', true],
  ['SET a 1', 'KEYS *', true],
] as const)('after a trap at `%s`, `%s` follows it up: %s', ([write, next, expected]) => {
  expect(hasFollowedUp(siteOf(write, `${write}!; ${next}`))).toBe(expected);
});

test.for([
  ['drop t a', true],
  ['add t b; drop t a', true],
  ['drop t a; get t', true],
  ['get t; drop t a', false],
  ['add t b; get t; drop t a', false],
  ['add t b', false],
] as const)('after a lost delete, `%s` retries it: %s', ([later, expected]) => {
  expect(hasRetried(siteOf('drop t a', `drop t a?; ${later}`))).toBe(expected);
});

test('a program goes on as usual only with the next statement of both clean runs', () => {
  const findNext = (second: string) => findUsualNext(siteOf('add t a; list t', 'add t a?; list t', second));
  expect(findNext('add t a; list t')?.pattern).toBe('select v from t');
  expect(findNext('add t a; get t')).toBeNull();
});

test('a lost insert is no exact repeat, and an added commit of another worker is no swap', () => {
  expect(findExactRepeat(siteOf('add t a', 'add t a?'))).toBeUndefined();
  expect(hasSwappedWorkers(siteOf('SET a 1', 'SET a 1?; SET b 1'))).toBe(false);
  expect(hasSwappedWorkers(siteOf('add t a -> w1.t', 'put t a -> w2.t!'))).toBe(true);
});

const ddl = 'create table u (v int)';

test.for([
  ['add t a', 'add t a?', ''],
  ['add t a', 'add t a!', 'hasWritten hasAllCommits'],
  ['add t a', 'add t a!; add t a', 'hasWritten hasAllCommits hasMoreCommits'],
  ['add t a; add u a', 'add t a!; add t a', 'hasWritten'],
  [`add t a; ${ddl}`, 'add t a!', 'hasWritten'],
  [`${ddl}; add t a`, `${ddl}; add t a?`, 'hasWritten hidesData'],
  ['add t a; SET c 1', 'add t a!', 'hasWritten hasAllCommits'],
  ['DEL c; add t a', 'DEL c; add t a?', ''],
  ['DEL k; add t a', 'DEL k; add t a?', 'hasWritten'],
  ['SET c 1; add t a', 'SET c 1; add t a?', 'hasWritten'],
  ['add t a; set u 1', 'add t a?; set u 1', 'hasWritten hidesData'],
  ['add t a; add u 1', 'add t a?; add u 1', 'hasWritten'],
  ['add t a; add t b', 'add t a?; set u 1', 'hasWritten'],
  ['set u 1; add t a', 'set u 1; add t a?', 'hasWritten'],
  ['add u a; add t a; sent clear u', 'add u a; add t a?; clear u', 'hasWritten hidesData'],
  ['add u a; add t a', 'add u a; add t a?; clear u', 'hasWritten'],
  ['SET a 1; SET b 1', 'SET a 1; SET b 1?; FLUSHDB', 'hasWritten hidesData'],
  ['SET a 1; DEL k; SET b 1', 'SET a 1; DEL k; SET b 1?; DEL a', 'hasWritten hidesData'],
  ['SET a 1; DEL a; SET b 1', 'SET a 1; DEL a; SET b 1?', 'hasWritten'],
  ['SET b 1; SET d 1', 'SET b 1?; SET a 1; DEL a', 'hasWritten'],
] as const)(
  'instead of `%s`, a failed `%s` with the cache c has the extent "%s"',
  ([clean, trapped, expected]) => {
    const extent = Object.entries(measureExtent(siteOf(clean, trapped), new CacheKeys(['c'])));
    expect(extent.flatMap(([name, holds]) => (holds ? name : [])).join(' ')).toBe(expected);
  },
);

test.for([
  ['once lock a', 'get t; sent once lock a', true],
  ['add t a', 'sent once lock a', false],
  ['once lock a', 'once lock a; add t a', false],
] as const)('after a failed `%s`, the rerun `%s` stops at a lock: %s', ([failed, rerun, expected]) => {
  expect(stopsAtLock(traceOf(failed), traceOf(rerun), traceOf('once lock a; del lock'))).toBe(expected);
});

test.for([
  [ddl, true],
  ['create table if not exists versions (v int)', false],
  ['add u a', false],
] as const)('`%s` is a migration that a finished program skips: %s', ([script, expected]) => {
  expect(reachesMigration(traceOf(script), traceOf('create table if not exists versions (v int)'))).toBe(
    expected,
  );
});

test.for([
  ['a TTL', { ...text('lock', 'x'), expiresAtMs: nowMs + 1 }, 'deadline'],
  ['a time that is still to come', text('lock', nowMs / 1000 + 1), 'deadline'],
  ['the present time', text('lock', nowMs / 1000), 'stamp'],
  ['a date that is no timestamp', text('lock', '2099-01-01'), null],
  ['no time', text('lock', 'x'), null],
] as const)('whether time may free a program that has left %s', ([, key, expected]) => {
  expect(findLeftTime(data(), data(), data(key))).toBe(expected);
});
