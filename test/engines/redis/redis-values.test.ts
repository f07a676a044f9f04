import { expect, test } from 'vitest';
import { findRedisRead, showRedisValue } from '../../../src/engines/redis/values.ts';
import { RespReplyDecoder } from '../../../src/node/process/resp-reply.ts';
import { array, respBulk } from '../../../src/node/process/resp-value.ts';

test.for([
  ['0.10000000000000001', '0.1', true],
  ['1e+17', '100000000000000000', true],
  ['0.10000000000000002', '0.1', false],
  ['inf', '-inf', false],
] as const)('the scores %s and %s are equal: %s', ([a, b, areEqual]) => {
  const show = (score: string) => showRedisValue('zset', array([respBulk('member'), respBulk(score)]));
  expect(show(a) === show(b)).toBe(areEqual);
});

test.for(['vectorset', 'MBbloom--'])('the type %s has no read that is equal for equal values', (type) => {
  expect(findRedisRead(type, 'key')).toBeNull();
});

test.for(['$70000000', '*5000000'])('a reply of Redis may begin with %s', (line) => {
  const decoder = new RespReplyDecoder('latin1');
  decoder.push(Buffer.from(`${line}\r\n`));
  expect(decoder.next()).toBeNull();
});
