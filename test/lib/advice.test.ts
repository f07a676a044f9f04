import { expect, test } from 'vitest';
import { advise, decodeAdvice, encodeAdvice } from '../../src/lib/advice.ts';

test.for([
  ['heal', advise('heal', 'c1')],
  ['start n1,n2', advise('start', 'c1', [['n1', 'n2']])],
  ['set fencing=on catch=off', advise('set', 'c1', ['fencing=on', 'catch=off'])],
  ['promote n2 --shard 0 --force', advise('promote', 'c1', ['n2'], { shard: '0', force: true })],
] as const)('advice is encoded as `%s`, and decoded again', ([next, advice]) => {
  expect(encodeAdvice(advice.command, advice.words, advice.flags)).toBe(next);
  expect(decodeAdvice(next, 'c1')).toEqual(advice);
});
