import { expect, test } from 'vitest';
import { describeHeld } from '../../../src/app/commands/checks/claim-words.ts';
import { findWriteLosses } from '../../../src/app/report/write-losses.ts';
import { checkHistory } from '../../../src/verify/checkers/check-report.ts';
import { readHistory } from '../../../src/verify/history/read-history.ts';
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
    .map((found) => (found.outcome === 'lost' ? found.how : null));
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

test.each([
  [['B'], [], true, 'no acknowledged write is lost (1 write)'],
  [['B'], [first, second], false, 'no acknowledged write is lost (1 write)'],
  [['A', 'B'], [], false, 'each key ended with its last write'],
])('a final read speaks only of the last write, and of its own time: %j', (values, later, isKnown, held) => {
  const text = [...values.map((value) => ({ f: 'write', value })), { f: 'read', value: 'B', final: true }]
    .flatMap((one) => ['invoke', 'ok'].map((type) => JSON.stringify({ ...one, type, key: 'x', process: 0 })))
    .join('\n');
  const request = {
    file: '',
    kind: null,
    initial: undefined,
    budgetMs: 1,
    exported: false,
  };
  const { claims } = checkHistory(
    readHistory(text),
    { ...request, claims: ['lost-writes'] },
    () => 0,
    () => {},
  ).report;
  const recorded = { name: 'l1', text, history: readHistory(text), beganMs: 0 };
  const life = { events: tellEvents(...later), snapshots: [] };
  const { knowsAllLosses } = findWriteLosses(recorded, life, { gauges: [] }, { claims, isWhole: true });
  expect([knowsAllLosses, describeHeld(claims[0]!)]).toEqual([isKnown, held]);
});
