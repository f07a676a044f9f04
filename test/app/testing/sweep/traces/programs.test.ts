/** Each row needs a rule that no pair of the corpus needs. An empty result passes, and a doubt counts only with --strict. */
import { expect, test } from 'vitest';
import { judgeErasedWrites } from '../../../../../src/app/testing/sweep/traces/erased-writes.ts';
import { playRedis } from './play-redis.ts';
import { playTrap, summarize } from './play.ts';

type Options = Parameters<typeof playTrap>[2] & { readonly hasSucceeded?: boolean };
const onRedis = { play: playRedis };

test.for<[name: string, clean: string, trapped: string, expected: string, options?: Options]>([
  [
    'a retry toggles a flag back before a fixture resets it',
    'flip t, set t false',
    'flip t!, flip t, set t false',
    'doubt',
  ],
  [
    'a suite retries a TRUNCATE of tables too large for a snapshot',
    'wipe t, add t a, clear t',
    'wipe t!, wipe t, add t a, clear t',
    '',
    { hasLooks: false },
  ],
  [
    'a runner repeats a test that wrote twice',
    'add t a, wipe t',
    'add t a!, add t a, wipe t, add t a, wipe t',
    'doubt',
  ],
  [
    'a test sums up a double write and fails',
    'add t a, copy u a, wipe t',
    'add t a!, add t a, copy u a, wipe t',
    'twice',
    { hasSucceeded: false },
  ],
  [
    'a program swallows an insert that it would delete later',
    'once t a, drop t a, wipe t',
    'once t a?, drop t a, wipe t',
    'absent',
  ],
  [
    'a program notes its attempt, and then inserts missing defaults',
    'once t a, set u x, once u b',
    'once t a!, set u y, once u b',
    '',
  ],
  [
    'a worker deletes its duplicate job',
    'add t a, get t, put u a, del t',
    'add t a!, add t a, get t, put u a, del t, get t, del t',
    'doubt',
  ],
  [
    'a worker goes on without its optional progress row',
    'put t a, drop t a, add t b, drop t b',
    'put t a?, drop t a, add t b, drop t b',
    'erased',
  ],
  [
    'a request overtakes another before both call a function',
    'add t a, call t, add t b, call t',
    'add t a!, add t b, call t, call t',
    'doubt',
  ],
  [
    'an import starts over, and removes its duplicates one by one',
    'add t a, add t b, once u a',
    'add t a, add t b, once u a?, add t a, add t b, once u a, del t, del t',
    '',
  ],
  [
    'a delayed write lands in the next test',
    'once t a, add u a, clear u, clear u',
    'once t a!, clear u, add u a, clear u',
    'doubt',
  ],
  [
    'a shop sells the wrong article before a fixture resets the stock',
    'once t a, sell u 7, set u 9',
    'once t a!, sell u 8, set u 9',
    'doubt',
  ],
  [
    'a worker signs in while another signs out',
    'ZADD busy 0 a, ZADD busy 0 b & ZREM busy a, ZREM busy b',
    'ZADD busy 0 a!, ZADD busy 0 a, ZADD busy 0 b & ZREM busy a, ZREM busy b',
    '',
    onRedis,
  ],
  [
    'two workers draw their ids in another order, and delete their jobs',
    'SET up 1, INCR id, SET job:1 a, INCR id, SET job:2 b, DEL job:1, DEL job:2',
    'SET up 1?, SET up 1, INCR id, INCR id, SET job:1 b, SET job:2 a, DEL job:1, DEL job:2',
    '',
    onRedis,
  ],
  [
    'two workers draw their ids in another order, and mark their jobs as done',
    'SET up 1, INCR id, SET job:1 a, INCR id, SET job:2 b, SET job:1 done, SET job:2 done',
    'SET up 1?, SET up 1, INCR id, INCR id, SET job:1 b, SET job:2 a, SET job:1 done, SET job:2 done',
    '',
    onRedis,
  ],
  [
    'a worker wakes up once for two signals',
    'ZADD wake 0 a, BZPOPMIN wake 5, ZADD wake 0 a, BZPOPMIN wake 5',
    'ZADD wake 0 a, BZPOPMIN wake 5?, ZADD wake 0 a, BZPOPMIN wake 5',
    '',
    onRedis,
  ],
  [
    'a late write undoes the upgrade of a user with a random name',
    'SET up 1, SET user:1 ann, SET user:1:plan free, SET user:1:plan pro, FLUSHDB',
    'SET up 1!, SET user:1 eve, SET user:1:plan pro, SET user:1:plan free, FLUSHDB',
    'doubt',
    {
      ...onRedis,
      secondClean: 'SET up 1, SET user:1 bob, SET user:1:plan free, SET user:1:plan pro, FLUSHDB',
    },
  ],
])('%s', ([, clean, trapped, expected, { hasSucceeded = true, ...options } = {}]) => {
  const { site, facts } = playTrap(clean, trapped, options);
  expect(summarize(judgeErasedWrites(site, { ...facts, hasSucceeded }))).toBe(expected);
});

const suite = (rows: string) => Array.from(rows, (row) => `add u ${row}, wipe u`).join(', ');

test.for([
  ['a fixture empties one table after the other', 'add u a, wipe t, wipe u', 'add u a, wipe t, wipe u', 1],
  ['a long suite skips a test', suite('abcdefghijkl'), suite('bcdefghijkl'), 4],
] as const)('few snapshots if %s', ([, clean, trapped, expected]) => {
  const { site } = playTrap(`once t a, ${clean}`, `once t a!, ${trapped}`);
  expect(site.trapped.run.snapshots).toHaveLength(expected);
});
