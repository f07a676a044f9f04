import { describe, expect, test } from 'vitest';
import { partitionOf } from '../../../src/replication/leaderless/ring.ts';
import { removedAtOnce } from '../../../src/replication/leaderless/tombstones.ts';
import { diskOf } from '../../../src/replication/node-id.ts';
import { fiveNodes, key, neighbour, Solo, threeNodes, version } from './solo.ts';

const [value, tombstone] = [version('n2', 1, 'v'), version('n2', 2, null)];
const equalRoots = { class: 'repaired', answer: { about: 'root', partitions: null } };

describe('with tombstones=DURATION, a tombstone', () => {
  test('goes at exactly that age', () => {
    const node = new Solo('n1', { tombstones: '300ms' });
    node.receive(tombstone);
    node.pass(200);
    expect(node.status.tombstones).toBe(1);
    node.pass(100);
    expect(node.status.tombstones).toBe(0);
    expect(node.events).toEqual([{ name: 'tombstones-collected', count: 1, checked: false }]);
  });

  test('stays while the disk is full', () => {
    const node = new Solo('n1', { tombstones: '0s' });
    node.receive(tombstone);
    node.fill();
    node.pass(100);
    expect(node.status.tombstones).toBe(1);
  });

  test('is reached in a later turn if more young ones come before it than one turn visits', () => {
    const node = new Solo('n1', { tombstones: '1s' }, { nodes: threeNodes });
    const keys = Array.from({ length: removedAtOnce + 50 }, (_, i) => `k${i}`);
    // A pass ends with the partition 0.
    const last = keys.find((one) => partitionOf(one) === 0);
    const rows = keys.map((one) => [one, version('n2', 2, null, one === last ? -1000 : 0)] as const);
    const n1 = { disk: diskOf('n1'), boot: 1, startedAt: 0 };
    node.hear('n2', { class: 'handoff', id: 'm', for: n1, rows });
    node.pass(100);
    expect(node.events).toEqual([]);
    node.pass(100);
    expect(node.events).toMatchObject([{ count: 1 }]);
  });
});

/** n1 has a tombstone, and learns in a round of anti-entropy that these peers have the same data. */
function afterRound({ options = {}, layout = {}, from = ['n2', 'n3'], collect = true } = {}): Solo {
  const node = new Solo('n1', options, layout);
  node.receive(value);
  node.receive(tombstone);
  node.obey({ kind: 'repair', id: 'r', from, collect });
  for (const peer of from) node.reply(peer, equalRoots);
  return node;
}

describe('with tombstones=safe', () => {
  test('a round removes a tombstone that all homes have', () => {
    const node = afterRound();
    expect(node.status.tombstones).toBe(0);
    expect(node.events).toEqual([{ name: 'tombstones-collected', count: 1, checked: true }]);
  });

  test.for([
    ['a home was not compared', { from: ['n2'] }],
    ['its order does not ask for a collection', { collect: false }],
    ['the setting is keep', { options: { tombstones: 'keep' } }],
    ['the last write wins', { options: { versions: 'lww' } }],
    ['the nodes change', { layout: { change: { to: fiveNodes.slice(0, 4), phase: 'copying' } } }],
  ] satisfies [string, object][])('a round keeps a tombstone if %s', ([, round]) => {
    const node = afterRound(round);
    expect(node.status).toMatchObject({ tombstones: 1, round: { running: false } });
    expect(node.events).toEqual([]);
  });

  test('late messages bring back neither the value nor its tombstone', () => {
    const node = afterRound();
    for (const versions of [value, tombstone]) {
      node.hear('n3', { class: 'store', id: 'late', for: 'read-repair', key, versions });
      expect(node.sent.at(-1)).toEqual({ to: 'n3', class: 'stored', id: 'late' });
      expect(node.status).toMatchObject({ keys: 0, tombstones: 0, repairs: 0 });
    }
  });

  test('a value stays although the floor covers its dot', () => {
    const node = new Solo('n1');
    node.receive(value, { key: neighbour });
    node.receive(tombstone);
    node.obey({ kind: 'repair', id: 'r', from: ['n2', 'n3'], collect: true });
    for (const peer of ['n2', 'n3']) node.reply(peer, equalRoots);
    node.receive(value, { key: neighbour });
    expect(node.status).toMatchObject({ keys: 1, tombstones: 0 });
  });

  test('the first page of stored versions has the floors that are not empty', () => {
    const node = afterRound();
    node.receive(version('n3', 1, 'v'), { key: 'z' });
    const floorsAfter = (after: string | null) => {
      const outcome = node.read({ op: { kind: 'scan-versions', after, limit: 9 } });
      return (outcome as { result: { floors?: object } }).result.floors;
    };
    expect(floorsAfter(null)).toEqual({ [partitionOf(key)]: '[[2,2]]' });
    expect(floorsAfter(key)).toBeUndefined();
  });
});
