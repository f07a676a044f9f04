import { expect, test } from 'vitest';
import { firstLayout } from '../../../src/replication/layout.ts';
import { MultiLeaderObserver } from '../../../src/replication/multi-leader/observer/observer.ts';
import { diskOf } from '../../../src/replication/node-id.ts';
import { QuietWorld } from './quiet-world.ts';

/** n1 and n2 have 200 writes that no other node has, and n3 leads their region. */
function failOver(logKeep: string) {
  const options = { 'log-keep': logKeep };
  const cluster = new QuietWorld('eu:n1,n2,n3/us:n4', options);
  const { world } = cluster;
  const layout = firstLayout(world.ids, { n1: 'eu', n2: 'eu', n3: 'eu', n4: 'us' });
  const observer = new MultiLeaderObserver({
    shards: 1,
    options,
    replaced: [],
    readConfiguration: () => ({ options, layout }),
  });
  world.fault({ kind: 'cut', from: ['n1', 'n2'], to: ['n3', 'n4'] });
  world.fault({ kind: 'cut', from: ['n3', 'n4'], to: ['n1', 'n2'] });
  for (let i = 0; i < 200; i += 1) cluster.put('n1', `k${i}`, 'v'.repeat(1000));
  cluster.pass(5000);
  cluster.operator.promote('n3');
  cluster.pass();
  const look = (...silent: readonly string[]) => {
    const nodes = world.ids.map((id) => ({
      id,
      disk: diskOf(id),
      replicas: [cluster.status(id)],
      atMs: [0],
      state: 'running' as const,
      isAudited: true,
    }));
    observer.note(nodes.filter(({ id }) => !silent.includes(id)));
    return observer.report(
      nodes.map((node) => (silent.includes(node.id) ? { ...node, replicas: null } : node)),
    );
  };
  return { cluster, look };
}

test.for([
  ['64kB', 200, [{ text: 'at least 200 changes are lost', topic: 'lost-writes', lostAtLeast: 200 }]],
  ['256MB', 0, []],
] as const)('with a log of %s, a failover loses %i changes', ([logKeep, atLeast, notes]) => {
  const { cluster, look } = failOver(logKeep);
  cluster.world.kill('n4');
  cluster.world.heal();
  cluster.pass(5000);
  cluster.world.start('n4');
  cluster.pass(3000);
  expect(cluster.status('n4').keys).toBe(200 - atLeast);
  expect(look()).toMatchObject({ cluster: { lostChanges: { atLeast } }, notes });
});

test('while the new leader of a region is silent, the old one is outdated, and losses are not known', () => {
  const { look } = failOver('256MB');
  look();
  const { shards, cluster } = look('n3');
  expect(shards[0]!.findings[0]).toMatchObject({ level: 'bad', node: 'n1', kind: 'outdated' });
  expect(cluster['lostChanges']).toEqual({ atLeast: null });
});
