import { expect, test } from 'vitest';
import { nodeOfDisk } from '../../../../src/replication/node-id.ts';
import {
  currentLeader,
  lastLeaderOf,
  successorOf,
  wasBrokenOff,
} from '../../../../src/replication/single-leader/operator/promotion.ts';
import type { SingleLeaderStatus } from '../../../../src/replication/single-leader/status.ts';
import { epochOf, followerOf, takenOver } from '../statuses.ts';
import { n1, n2, n3 } from './scene.ts';

type Row<T> = readonly [what: string, statuses: readonly SingleLeaderStatus[], expected: T];

const answer = (statuses: readonly SingleLeaderStatus[]) =>
  statuses.map((status) => ({ id: nodeOfDisk(status.disk), status }));
const promised = { ...n2, epoch: epochOf(2, 'n3') };

test.for<Row<string | undefined>>([
  ['the longest log', [n2, followerOf('n3', 10)], 'n3'],
  ['the lowest number among equal logs', [n3, n2], 'n2'],
  [
    'the synchronous follower among equal logs',
    [n2, n3].map((one) => ({ ...one, settings: { sync: 'n3' } })),
    'n3',
  ],
  ['none if no node answers', [], undefined],
])('the successor is %s', ([, statuses, id]) => {
  expect(successorOf(answer(statuses))?.id).toBe(id);
});

test.for<Row<readonly [current: string | undefined, last: string | null, isBrokenOff: boolean]>>([
  ['no answer', [], [undefined, null, false]],
  ['an empty log', [followerOf('n2', 0)], [undefined, null, false]],
  ['a leader', [n1, n2], ['n1', 'n1', false]],
  ['a dead leader', [n2, n3], [undefined, 'n1', false]],
  [
    'a leader and a log of a later epoch',
    [n1, followerOf('n2', takenOver('n3', 9))],
    [undefined, 'n3', false],
  ],
  ['a leader and a mere promise of a later epoch', [n1, promised], ['n1', 'n3', false]],
  ['that promise and no leader', [promised, n3], [undefined, 'n3', true]],
])('the current leader, the last one, and an interrupted promotion, with %s', ([, statuses, expected]) => {
  const answered = answer(statuses);
  expect([currentLeader(answered)?.id, lastLeaderOf(answered), wasBrokenOff(answered)]).toEqual(expected);
});
