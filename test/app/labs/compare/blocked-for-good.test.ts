import { expect, test } from 'vitest';
import { findLastWait, isBlockedForGood } from '../../../../src/app/labs/compare/blocked-for-good.ts';

test.for([
  ['all followers are needed, and one is dead', { sync: 'all' }, 'killed', true],
  ['one is needed, and may yet connect', { sync: '1' }, 'killed', false],
  ['the leader will go on without them', { sync: 'all', 'on-sync-lost': 'degrade' }, 'killed', false],
  ['the missing node is only stopped, as for a rejoin', { sync: 'all' }, 'stopped', false],
  ['the missing node is only paused', { sync: 'all' }, 'paused', false],
] as const)('a leader waits for a follower: %s', ([, options, state, isBlocked]) => {
  const nodes = [state, 'running', 'running'].map((one, i) => ({ id: `n${i + 1}`, state: one }));
  const health = { shards: [{ findings: [{ outage: 'synchronous follower missing' }] }] };
  expect(isBlockedForGood({ nodes, options, health } as never)).toBe(isBlocked);
});

test.for([
  ['kill n3; wait writes 5s; sleep 1s; load stop', 1],
  ['kill n3; wait writes 5s; start n3; sleep 1s', null],
  ['kill n3; wait writes', null],
] as const)('the wait that may end early in: %s', ([story, index]) => {
  const commands = story.split('; ').map((text, line) => ({ line, words: text.split(' ') }));
  expect(findLastWait(commands as never)?.line ?? null).toBe(index);
});
