import { expect, test } from 'vitest';
import { endsPromises, promisesOf } from '../../../../src/verify/checkers/promises/promises.ts';
import type { ClusterSetup, Happening } from '../../../../src/verify/history/setup.ts';

const consensus = { failover: 'quorum', sync: 'majority', 'read-level': 'barrier' };
const event = (name: string, node: string, fields: Happening['fields'] = {}): Happening => ({
  name,
  node,
  fields,
});
const elected = event('failover-chosen', 'n2', { by: 'quorum' });
const tookOver = event('failover-chosen', 'n2', { by: 'naive' });
const added = (node: string): Happening => event('members', 'n1', { change: 'added', node });
const naive = { failover: 'naive' };

const all = ['linearizable', 'lost-writes', 'convergence'] as const;
const kept = ['lost-writes', 'convergence'];
const least = ['convergence'];

function findPromised(
  options: ClusterSetup['options'],
  happened: readonly Happening[],
  changes: Partial<ClusterSetup> = {},
): readonly string[] {
  const mode = 'single-leader';
  const usual = {
    mode,
    shards: 1,
    writers: [['n1']],
    down: [],
    troubles: [],
    read: 'leader',
    guarantees: [],
  };
  const promiseOf = promisesOf({
    header: {
      nodes: ['n1', 'n2', 'n3'],
      setup: { ...usual, options: { ...consensus, ...options }, ...changes },
    },
    happened: happened.filter((one) => endsPromises(mode, one)),
  })!;
  return all.filter((claim) => promiseOf(claim).state === 'promised');
}

test.for([
  ['an election', {}, [elected], all],
  ['one follower of two', { sync: '1' }, [elected], all],
  ['one follower of four', { sync: '1' }, [added('n4'), added('n5'), elected], least],
  ['a majority that grows', {}, [added('n4'), added('n5'), elected], all],
  ['asynchronous followers', { sync: 'none' }, [elected], least],
  ['a leader that may degrade', { 'on-sync-lost': 'degrade' }, [elected], least],
  ['reads without a barrier', { 'read-level': 'durable' }, [elected], kept],
  ['a barrier that is switched off', {}, [elected, event('set', 'n2', { 'read-level': 'local' })], kept],
  ['a rule that is set too late', { sync: 'none' }, [event('set', 'n1', consensus), elected], least],
  ['one wiped disk', {}, [event('wiped', 'n1'), elected], all],
  ['a restored disk', {}, [event('disk-restored', 'n3'), elected], least],
  ['a promotion by votes', {}, [event('promote', 'n2', { handover: false })], all],
  ['a forced promotion', {}, [event('promote', 'n2', { force: true })], least],
  ['naive failover', naive, [tookOver], least],
  ['naive failover and all followers', { ...naive, sync: 'all' }, [tookOver], kept],
  ['the same and a wiped disk', { ...naive, sync: 'all' }, [event('wiped', 'n2'), tookOver], least],
  ['no fencing', { ...naive, fencing: 'off' }, [tookOver], []],
  ['`refuse`, while no node stays out', { rejoin: 'refuse' }, [], all],
  [
    'a follower whose log is gone',
    { rejoin: 'refuse' },
    [event('kept-out', 'n2')],
    ['linearizable', 'lost-writes'],
  ],
  ['nodes that stay out', { rejoin: 'refuse' }, [elected], ['linearizable', 'lost-writes']],
] as const)('the promises of the preset consensus with %s', ([, options, happened, expected]) => {
  expect(findPromised(options, happened)).toEqual(expected);
});

test.for(['n1', 'follower', 'any'])(
  '--read %s skips the barrier, and is not promised linearizability',
  (read) => {
    expect(findPromised({}, [], { read })).toEqual(kept);
  },
);

test('two leaders at the start of a load count as a failover', () => {
  expect(findPromised(naive, [])).toEqual(all);
  expect(findPromised(naive, [], { roles: ['leader', 'leader.old'] })).toEqual(least);
});
