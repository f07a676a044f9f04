import { expect, test } from 'vitest';
import { diskOf } from '../../../src/replication/node-id.ts';
import {
  countsDisk,
  formatMembership,
  readMembership,
  withJoining,
  withVoters,
} from '../../../src/replication/single-leader/membership.ts';

const texts = { members: 'n1,n2,n4', joining: 'n4', voters: 'n1,n2' };
const read = () => readMembership(texts, []);

test.for([
  ['a voting disk', diskOf('n2'), true, true],
  ['a new disk of a member', diskOf('n2', 2), false, true],
  ['a joining node', diskOf('n4'), false, false],
  ['another node', diskOf('n3'), false, false],
] as const)('whether %s counts, under quorum and under manual failover', ([, disk, ...counts]) => {
  expect(['quorum', 'manual'].map((failover) => countsDisk(read(), failover, disk))).toEqual(counts);
});

test('a node joins once, and is a full member when its disk votes', () => {
  expect(withJoining(read(), 'n2')).toEqual(read());
  const joined = withJoining(read(), 'n3');
  expect(formatMembership(joined)).toEqual({ members: 'n1,n2,n3,n4', joining: 'n4,n3', voters: 'n1,n2' });
  expect(formatMembership(withVoters(joined, [diskOf('n3', 2)]))).toMatchObject({
    joining: 'n4',
    voters: 'n1,n2,n3.2',
  });
});

test('without a config entry, the given nodes are the members, and no disk votes', () => {
  expect(readMembership({}, ['n1'])).toEqual({ members: ['n1'], joining: [], voters: [] });
});
