import { expect, test } from 'vitest';
import { firstLayout } from '../../../../src/replication/layout.ts';
import { MultiLeaderObserver } from '../../../../src/replication/multi-leader/observer/observer.ts';
import { diskOf } from '../../../../src/replication/node-id.ts';
import type { ModeOptions } from '../../../../src/replication/protocol.ts';
import { QuietWorld } from '../quiet-world.ts';

/** n1 leads eu, and n2 follows it. n3 is alone in us, and n4 in ap. */
function setUp(options: ModeOptions = {}) {
  const cluster = new QuietWorld('eu:n1,n2/us:n3/ap:n4', options);
  const { world } = cluster;
  const layout = firstLayout(world.ids, { n1: 'eu', n2: 'eu', n3: 'us', n4: 'ap' });
  const createObserver = () =>
    new MultiLeaderObserver({
      shards: 1,
      options,
      replaced: [],
      readConfiguration: () => ({ options, layout }),
    });
  const observer = createObserver();
  const look = (silent: readonly string[] = [], by = observer) => {
    const nodes = world.ids.map((id) => ({
      id,
      disk: diskOf(id),
      replicas: silent.includes(id) ? null : [cluster.status(id)],
      state: 'running' as const,
      isAudited: true,
    }));
    by.note(nodes.flatMap(({ replicas, ...node }) => (replicas ? { ...node, replicas, atMs: [0] } : [])));
    const { shards, notes } = by.report(nodes, 0);
    return { ...shards[0]!, notes };
  };
  const cut = () => {
    const regions = [['n1', 'n2'], ['n3'], ['n4']];
    for (const from of regions)
      world.fault({ kind: 'cut', from, to: world.ids.filter((id) => !from.includes(id)) });
  };
  const heal = () => {
    world.heal();
    cluster.pass(5000);
  };
  const writeAtLeaders = (key: string, values: readonly string[]) => {
    cut();
    for (const [i, id] of ['n1', 'n3', 'n4'].entries()) cluster.put(id, key, values[i]!);
    heal();
  };
  return { cluster, observer, createObserver, look, cut, heal, writeAtLeaders };
}

test.for([
  ['lww-hlc', 'a b c', 'discard', 2],
  ['lww-hlc', 'a b a', 'discard', 1],
  ['lww-hlc', 'a a a', 'discard', 0],
  ['priority', 'a b c', 'discard', 2],
  ['merge', 'a b c', 'merge', 0],
  ['record', 'a b c', 'keep', 0],
] as const)(
  'under %s, the concurrent values %s are handled by %s, and %i are lost',
  ([policy, values, handling, lostAtLeast]) => {
    const { look, writeAtLeaders } = setUp({ conflict: policy });
    writeAtLeaders('k', values.split(' '));
    const { conflicts, notes, findings } = look();
    expect(conflicts).toEqual({ handling, policy, lostAtLeast, found: { n1: 2, n2: 2, n3: 2, n4: 2 } });
    expect(notes.some(({ topic }) => topic === 'lost-writes')).toBe(lostAtLeast > 0);
    expect(findings).toEqual([]);
  },
);

test('the count outlives the nodes and the supervisor, but not a reset', () => {
  const { observer, createObserver, look, writeAtLeaders, cluster } = setUp();
  writeAtLeaders('k', ['a', 'b', 'c']);
  look();
  const all = cluster.world.ids;
  expect(look(all).notes).toMatchObject([{ text: 'at least 2 writes are lost to conflicts (lww-hlc)' }]);

  const next = createObserver();
  next.memory.load(JSON.parse(JSON.stringify(observer.memory.dump())));
  expect(look(all, next).conflicts!.lostAtLeast).toBe(2);
  expect(look([], next).conflicts!.lostAtLeast).toBe(2);
  next.forget();
  expect(look(all, next).notes).toEqual([]);
  next.memory.load({ seen: [] });
  expect(look([], next).conflicts!.lostAtLeast).toBe(2);
});

test('a loser that shows again is not lost, but the deletion of the winner is', () => {
  const { cluster, look, cut, heal } = setUp();
  cut();
  cluster.put('n1', 'k', 'loser');
  cluster.put('n3', 'k', 'winner');
  cluster.ask('n3', { kind: 'del', keys: ['k'] });
  heal();
  expect(cluster.get('n3', 'k')).toBe('loser');
  expect(look().conflicts!.lostAtLeast).toBe(1);
});

test('the count goes on after the regions have overwritten their oldest records', () => {
  const { cluster, look, cut, heal } = setUp();
  for (const round of [1, 2, 3]) {
    cut();
    for (const value of ['n3', 'n4'])
      cluster.askAtOnce(
        value,
        Array.from({ length: 800 }, (_, i) => ({ op: { kind: 'put', key: `${round}/${i}`, value } })),
      );
    heal();
    expect(look().conflicts!.lostAtLeast).toBe(800 * round);
  }
});

test('the changes that only a dead leader had stay known until it returns', () => {
  const { cluster, look, cut, heal } = setUp();
  cut();
  for (const key of ['a', 'b', 'c']) cluster.put('n3', key, '1');
  cluster.put('n1', 'd', '1');
  cluster.pass();
  expect(look()).toMatchObject({ soleCopies: { n1: 0, n2: 0, n3: 3, n4: 0 }, notes: [] });
  expect(look(['n3'])).toMatchObject({
    soleCopies: { n3: 3 },
    replicas: { n1: { behind: 0, missingAtLeast: 3 } },
    notes: [{ text: 'n3 had at least 3 changes that no other running node has', topic: 'writes-at-risk' }],
  });
  heal();
  expect(look(['n3'])).toMatchObject({ soleCopies: { n3: 0 }, notes: [] });
});
