import { expect, test } from 'vitest';
import { leaderlessOptions } from '../../../src/replication/leaderless/options.ts';
import { leaderlessSettings, findOptionsMistake } from '../../../src/replication/leaderless/settings.ts';

test.for([
  [['n1'], { n: 1, w: 1, r: 1 }],
  [['n1', 'n2'], { n: 2, w: 2, r: 2 }],
  [['n1', 'n2', 'n3', 'n4', 'n5'], { n: 3, w: 2, r: 2 }],
] as const)('the defaults are valid for %s', ([members, expected]) => {
  for (const { check, fallback } of leaderlessOptions) expect(check(fallback, members)).toBeNull();
  expect(findOptionsMistake({}, members)).toBeNull();
  expect(leaderlessSettings({}, members)).toMatchObject(expected);
});

test.for([
  [{ n: '4' }, 'A key cannot have 4 replicas on 3 nodes.'],
  [{ n: '2', w: '3' }, 'A write cannot wait for 3 replicas (--w), because each key has 2 (--n).'],
  [{ r: '4' }, 'A read cannot ask 4 replicas (--r), because each key has 3 (--n).'],
] as const)('%s is refused in words', ([options, fault]) => {
  expect(findOptionsMistake(options, ['n1', 'n2', 'n3'])).toBe(fault);
});
