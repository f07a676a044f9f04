import { expect, test } from 'vitest';
import { judgeErasedWrites } from '../../../../../src/app/testing/sweep/traces/erased-writes.ts';
import { locateStandIn } from '../../../../../src/app/testing/sweep/traces/other-store.ts';
import { playRedis } from './play-redis.ts';
import { emptyData, summarize } from './play.ts';

test.for([
  ['INCR n, FLUSHDB', 'INCR n, FLUSHDB', ''],
  ['INCR n, FLUSHDB', 'INCR n, INCR n, FLUSHDB', 'twice'],
  ['SET a 1, INCR n, FLUSHDB', 'SET a 1, INCR n, SET a 1, INCR n, FLUSHDB', 'twice'],
  ['INCR n, FLUSHDB, INCR n, FLUSHDB', 'INCR n, FLUSHDB, INCR n, INCR n, FLUSHDB', 'twice'],
  ['SET a 1, FLUSHDB', 'SET a 1, SET a 1, FLUSHDB', ''],
  ['INCR n, FLUSHDB', 'FLUSHDB', 'absent'],
  ['SET a x, FLUSHDB', 'SET a y, FLUSHDB', 'doubt'],
  ['SET a x, FLUSHDB', 'SET a x, SET b x, FLUSHDB', 'doubt'],
  // A worker may have written its result to the other store.
  ['INCR job, GET job, DEL job', 'INCR job, INCR job, GET job, DEL job, DEL job', 'erased'],
  ['INCR n, GET n, DEL n', 'INCR n, INCR n, GET n, DEL n', 'twice'],
  ['SET a x, DEL a', 'DEL a', 'absent'],
  ['ZADD c x, SET c y, FLUSHDB', 'ZADD c x, FLUSHDB', 'absent'],
  ['GET c, SET c x, DEL c, FLUSHDB', 'GET c, DEL c, FLUSHDB', ''],
  ['GET c, SET c x, DEL c, FLUSHDB', 'GET c, SET c x, FLUSHDB', 'absent'],
] as const)('instead of `%s`, `%s` in the store without the trap gives "%s"', ([usual, script, verdict]) => {
  const clean = [playRedis(usual), playRedis(usual)] as const;
  const run = playRedis(script, clean);
  const standIn = locateStandIn(run, clean);
  const facts = {
    hasSucceeded: true,
    ignore: [],
    cache: ['c'],
    start: emptyData,
    hasOtherStore: true,
    isStandIn: true,
  };
  const judged = standIn ? judgeErasedWrites(standIn.site, { ...facts, ...standIn, end: run.end }) : [];
  expect([...new Set(summarize(judged).split(','))].join()).toBe(verdict);
});
