import { expect, test } from 'vitest';
import { createLeaderPage } from '../../../src/replication/single-leader/observer/page.ts';
import { tellEvents, type Told } from './events.ts';

const first = ['n1', 'promoted', { at: '1@n1/1', after: '0@-/0' }] as const;
const second = ['n2', 'promoted', { at: '2@n2/5', after: '1@n1/4' }] as const;
const discarded = ['n3', 'discarded', { at: '1@n1/5' }] as const;

function findLosses(events: readonly Told[], ...positions: readonly string[]) {
  const find = createLeaderPage('entries').createLossFinder!({
    events: tellEvents(...events),
    snapshots: [],
    writes: [],
  });
  return positions
    .map((at) => find({ f: 'write', at, startMs: 0, endMs: 0 }))
    .map((found) => (found.fate === 'lost' ? found.how : null));
}

test('a write after the fork is lost, also after a later failover', () => {
  const third = ['n3', 'promoted', { at: '3@n3/9', after: '2@n2/8' }] as const;
  expect(
    findLosses([first, second, discarded, third], '1@n1/4', '1@n1/5', '1@n1/6', '2@n2/8', '3@n3/20'),
  ).toEqual([null, 'discarded by n3', 'n3 took over without it', null, null]);
});

test('a discarded write is not lost if the old leader takes over again', () => {
  const back = ['n1', 'promoted', { at: '3@n1/7', after: '1@n1/6' }] as const;
  expect(findLosses([first, second, discarded, back], '1@n1/5', '2@n2/6')).toEqual([
    null,
    'n1 took over without it',
  ]);
});

test('no write is called lost if the promotion of an earlier epoch is not recorded', () => {
  expect(findLosses([second], '1@n1/3')).toEqual([null]);
});

test('each shard has its own epochs', () => {
  const ofShard = ([node, name, fields]: typeof first | typeof second) =>
    [node, name, { ...fields, shard: 1 }] as const;
  expect(findLosses([first, ofShard(first), ofShard(second)], '0=1@n1/5', '1=1@n1/5')).toEqual([
    null,
    'n2 took over without it',
  ]);
});
