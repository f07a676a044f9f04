import { describe, expect, test } from 'vitest';
import { diskOf, nodeOfDisk } from '../../../../src/replication/node-id.ts';
import {
  chooseHeir,
  findNewerData,
  findObstacle,
  findUnconfirmed,
  type LedShard,
} from '../../../../src/replication/single-leader/operator/removal.ts';
import type { FollowerStatus, SingleLeaderStatus } from '../../../../src/replication/single-leader/status.ts';
import { epochOf, followerOf, membersOf } from '../statuses.ts';
import { n1, n2, n3 } from './scene.ts';

/** n1 leads with these fields, and the followers answer. */
function shardOf(over: Partial<SingleLeaderStatus>, ...followers: readonly SingleLeaderStatus[]): LedShard {
  const answered = [{ ...n1, ...over }, ...followers].map((status) => ({
    id: nodeOfDisk(status.disk),
    status,
  }));
  return { leader: answered[0]!, answered };
}

const sync = (rule: string) => ({ settings: { sync: rule } });
const quorum = { settings: { failover: 'quorum' } };

describe('the removal of n3', () => {
  const needed = (instead: string, needsAnyNode: boolean) => ({ code: 'node-needed', instead, needsAnyNode });
  const lacksN2 = (by: string) => ({
    code: 'too-few-left',
    detail: `${by} would need 2 of n1, n2, but n2 cannot take part`,
    awaited: 'n2',
  });

  test.for<readonly [string, LedShard]>([
    ['sync 1 keeps a follower', shardOf(sync('1'), n2, n3)],
    ['sync names another node', shardOf(sync('n2'), n2, n3)],
    ['a majority remains', shardOf(quorum, n2, n3)],
    ['the leader needs no other node', shardOf(sync('none'), n3)],
    ['n3 is down anyway', shardOf(sync('1'))],
    ['only the leader has no voting disk', shardOf({ ...quorum, disk: diskOf('n1', 2) }, n2, n3)],
  ])('is possible if %s', ([, shard]) => {
    expect(findObstacle('n3', shard)).toBeNull();
  });

  test.for<readonly [string, LedShard, object]>([
    ['sync counts both followers', shardOf(sync('2'), n2, n3), needed('sync=1', true)],
    ['sync counts the only follower', shardOf(membersOf(['n1', 'n3']), n3), needed('sync=none', true)],
    ['sync names it', shardOf(sync('n3'), n2, n3), needed('sync=n2', false)],
    ['sync names it and n2 is down', shardOf(sync('n3'), n3), needed('sync=none on-sync-lost=block', false)],
    ['n2 is down', shardOf(sync('1'), n3), lacksN2('The setting sync=1')],
    ['n2 is suspected', shardOf({ suspects: ['n2'] }, n2, n3), lacksN2('The setting sync=1')],
    ['n2 has halted', shardOf({}, { ...n2, stopped: 'halted' }, n3), lacksN2('The setting sync=1')],
    ['n2 is kept out', shardOf({}, { ...n2, keptOut: true }, n3), lacksN2('The setting sync=1')],
    ['n2 has no voting disk', shardOf(quorum, { ...n2, disk: diskOf('n2', 2) }, n3), lacksN2('A majority')],
  ])('is refused if %s', ([, shard, obstacle]) => {
    expect(findObstacle('n3', shard)).toMatchObject(obstacle);
  });

  test.for([
    ['no epoch is known', undefined, [], false],
    ['the leader has the newest epoch', n1.epoch, [], false],
    ['n3 answers in the old epoch', epochOf(2, 'n3'), [n3], false],
    ['n3 answers in a later epoch', epochOf(2, 'n3'), [{ ...n3, epoch: epochOf(2, 'n3') }], true],
    ['n3 is silent, and a later epoch is known', epochOf(2, 'n3'), [n2], true],
  ] as const)(
    'may lose newer writes only if the leader is outdated: %s',
    ([, newest, followers, isRefused]) => {
      const detail = 'n1 has not heard of the epoch 2@n3, whose writes n3 may have';
      expect(findNewerData('n3', shardOf({}, ...followers), newest)).toEqual(
        isRefused ? { code: 'too-few-left', detail, awaited: 'n3' } : null,
      );
    },
  );
});

test('a leader is removed only if a working follower remains, and the longest log takes over', () => {
  expect(findObstacle('n1', shardOf(membersOf(['n1'])))).toEqual({ code: 'last-node' });
  expect(findObstacle('n1', shardOf(sync('none')))).toMatchObject({
    detail: 'The cluster would need 1 of n2, n3, but n2, n3 cannot take part',
  });
  expect(chooseHeir(shardOf({}, followerOf('n2', 8), n3))).toBe('n3');
});

describe('the disk of n3 is deleted once its removal is confirmed', () => {
  const n4 = followerOf('n4');
  const removed = { ...membersOf(['n1', 'n2', 'n4']), settingsAt: 9 };
  const uncovered = { ...removed, committed: { ...n1.committed, index: 8 } };
  const confirming = (...ids: string[]) => ({
    followers: ids.map((id) => ({ id, durable: n1.durable }) as FollowerStatus),
  });
  const late = (id: string) => ({ detail: `${id} did not confirm the change in time`, awaited: id });
  const unlogged = { detail: 'n1 did not write the change into its log', awaited: 'n1' };
  const behind = { followers: [{ id: 'n2', durable: uncovered.committed } as FollowerStatus] };

  test.for<readonly [string, LedShard, object | null]>([
    ['the rule covers the change', shardOf(removed, n2, n3), null],
    ['the log lacks the change', shardOf({}, n2, n3), unlogged],
    ['the leader waits for a majority', shardOf({ ...removed, established: false }, n2), late('n2')],
    ['it waits before the change', shardOf({ established: false }, n2), late('n2')],
    ['no follower has the change', shardOf({ ...uncovered, ...behind }, n2), late('n2')],
    ['one follower has it', shardOf({ ...uncovered, ...confirming('n2') }, n2), late('n4')],
    ['all followers have it', shardOf({ ...uncovered, ...confirming('n2', 'n4') }, n2), late('n1')],
    ['too few work to confirm it, and n3 is down', shardOf(uncovered), null],
    ['too few work to confirm it, and n3 answers', shardOf(uncovered, n3), late('n2')],
    ['the synchronous follower and n3 are down', shardOf({ ...uncovered, ...sync('n2') }, n4), null],
  ])('%s', ([, shard, shortfall]) => {
    expect(findUnconfirmed('n3', shard)).toEqual(shortfall);
  });
});
