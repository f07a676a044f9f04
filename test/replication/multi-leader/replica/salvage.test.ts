import { expect, test } from 'vitest';
import type { NodeRegions } from '../../../../src/replication/layout.ts';
import {
  bodyWithChanges,
  changeBytes,
  type Change,
} from '../../../../src/replication/multi-leader/data/change.ts';
import { createMemoryStore } from '../../../../src/verify/sim/memory-store.ts';
import { changeOf, clockOf, versionOf } from '../changes.ts';
import { QuietWorld } from '../quiet-world.ts';
import { ScriptedReplica } from './scripted.ts';

const batchBytes = 256 * 1024;

/** Starts n1 on a disk from whose log a failover has cut these changes. */
function startWithCut(changes: readonly Change[], regions: NodeRegions = {}): ScriptedReplica {
  const store = createMemoryStore(1);
  const at = { epoch: { number: 1, disk: 2 }, index: 1 };
  store.begin();
  store.local.discard([{ at, chain: 1, wall: 0, writes: [], body: bodyWithChanges([], changes) }]);
  store.commit();
  return new ScriptedReplica({}, { store, regions });
}

function changeOfSize(counter: number, bytes: number): Change {
  const dot = `n2/${counter}`;
  return changeOf(versionOf(dot, 'v'.repeat(bytes - changeBytes(changeOf(versionOf(dot, ''))))));
}

test('M11: a replaced leader gives its last changes to the new one, and reports no loss', () => {
  const cluster = new QuietWorld('eu:n1,n2');
  const events: string[] = [];
  cluster.world.watchers.push({
    turned: ({ effects }) =>
      events.push(...effects.flatMap((one) => (one.type === 'trace' ? one.event.name : []))),
  });
  cluster.world.fault({ kind: 'cut', from: ['n1'], to: ['n2'] });
  cluster.put('n1', 'x', 'v');
  cluster.operator.promote('n2');
  cluster.pass(100);
  cluster.world.heal();
  cluster.pass();
  expect(cluster.get('n2', 'x')).toBe('v');
  expect(events.filter((name) => ['rewound', 'discarded', 'salvaged'].includes(name))).toEqual([
    'rewound',
    'salvaged',
  ]);
});

test('M11: cut changes wait for a leader, and are stranded if the region lacks their causes', () => {
  const changes = [changeOf(versionOf('n2/1', 'a')), changeOf(versionOf('n2/2', 'b'), 'n2/1 n3/4')];
  const n1 = startWithCut(changes, { n1: 'eu', n2: 'eu' });
  expect(n1.status).toMatchObject({ salvaging: 1, stranded: 1, cut: clockOf('n2/2 n3/4') });
  expect(n1.takeEvents('salvaged')).toEqual([]);
  n1.operate({ kind: 'promote', epoch: { number: 2, disk: 1 } });
  expect([n1.read(), n1.status.salvaging, n1.status.stranded]).toEqual([['a'], 0, 1]);
});

test.for([
  [
    [batchBytes - 200, 200, 200],
    [2, 1],
  ],
  [
    [batchBytes + 1, 200],
    [1, 1],
  ],
] as const)('M11: changes of %j bytes are offered in batches of %j', ([sizes, batches]) => {
  const n1 = startWithCut(sizes.map((bytes, i) => changeOfSize(i + 1, bytes)));
  n1.tickAt(100);
  expect(n1.takeEvents('salvaged')).toEqual(batches.map((changes) => ({ changes, to: 'n1' })));
});

test('M11: an offer that was not taken is repeated after a second', () => {
  const n1 = startWithCut([changeOf(versionOf('n2/1', 'a'), 'n3/1')]);
  n1.deliver(changeOf(versionOf('n3/1', 'cause')));
  n1.fillDisk();
  const offersAt = (ms: number): number => {
    n1.tickAt(ms);
    return n1.takeEvents('salvaged').length;
  };
  expect([0, 999, 1000].map(offersAt)).toEqual([1, 0, 1]);
});

test('the only node of a region does not promote itself while its disk is full', () => {
  const store = createMemoryStore(1);
  store.setFull(() => {});
  const n1 = new ScriptedReplica({}, { store });
  expect(n1.status.role).toBe('follower');
  n1.fillDisk(false);
  n1.tickAt(100);
  expect(n1.status.role).toBe('leader');
});
