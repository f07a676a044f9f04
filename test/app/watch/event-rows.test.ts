import { describe, expect, test } from 'vitest';
import type { ClusterEvent } from '../../../src/model/event.ts';
import { eventRows, rowText } from '../../../src/app/watch/event-rows.ts';
import { chooseNews } from '../../../src/app/watch/dashboard/news.ts';
import { findMark } from '../../../src/app/watch/event-marks.ts';
import { PlayCluster } from '../../../src/app/labs/playground/cluster.ts';
import { PlayOperator } from '../../../src/app/labs/playground/operator.ts';
import type { Setup } from '../../../src/app/labs/playground/setup.ts';
import { Traffic } from '../../../src/app/labs/playground/traffic.ts';
import { healthy, told } from './story.ts';

type Fields = ClusterEvent['fields'];

function log(...all: readonly (readonly [string | null, string, Fields?])[]): readonly ClusterEvent[] {
  return all.map(([node, name, fields = {}], i) => ({ seq: i + 1, tMs: i * 10, node, name, fields }));
}

describe('lanes', () => {
  test('a server leads from the start if it steps down or still leads without a promotion', () => {
    const leadsAtPause = (leader: string, ...later: Parameters<typeof log>) => {
      const all = log(['n1', 'started'], ['n2', 'started'], [null, 'ready'], ['n2', 'paused'], ...later);
      const { before } = eventRows(all, '', [leader])[3]!;
      return [...before].flatMap(([id, { roles }]) => (roles.get(0)?.leads ? id : []));
    };
    expect(leadsAtPause('n1')).toEqual(['n1']);
    expect(leadsAtPause('n2', ['n2', 'promoted', { epoch: '2@n2' }], ['n1', 'stepped-down'])).toEqual(['n1']);
  });

  test('a node of which nothing was told has none', () => {
    const model = told([healthy(3, 10, 1000)], { view: 'events' });
    const line = model.rows().find((text) => text.includes('The cut f1'));
    expect(line).toBe('   +3.10s  ✕  │     The cut f1 isolated n1 from the other nodes');
  });
});

describe('the start of a cluster', () => {
  const namesOf = (all: readonly ClusterEvent[], filter = '') =>
    eventRows(all, filter).map(({ events: [event] }) => event.name);

  test.for<Pick<Setup, 'mode' | 'options'>>([
    { mode: 'single-leader', options: {} },
    { mode: 'single-leader', options: { failover: 'quorum', sync: 'majority', 'read-level': 'lease' } },
    { mode: 'multi-leader', options: {} },
    { mode: 'leaderless', options: {} },
  ])('is one row: %j', (setup) => {
    const cluster = new PlayCluster({ nodes: 3, ...setup });
    const { world, mode } = cluster;
    const reported: [string, string][] = [];
    world.watchers.push({
      turned({ node, effects }) {
        for (const effect of effects)
          if (effect.type === 'trace') reported.push([node.id, effect.event.name]);
      },
    });
    new PlayOperator(cluster, new Traffic(world, mode, () => false)).startCluster();
    world.run(1000);
    expect(namesOf(log([null, 'up'], ...reported, [null, 'ready']))).toEqual(['up']);
  });

  test('hides no trouble and nothing that comes later, and a filter finds its steps', () => {
    const start = [
      [null, 'up', { nodes: 2, mode: 'single-leader' }],
      ['n1', 'started'],
      ['n2', 'exited'],
      [null, 'links-verified', { links: 1 }],
      [null, 'ready'],
    ] as const;
    const all = log(...start, ['n2', 'started'], [null, 'down'], ...start);
    expect(namesOf(all)).toEqual(['up', 'exited', 'started', 'down', 'up', 'exited']);
    expect(namesOf(all, 'n1')).toEqual(['started', 'started']);

    const model = told([healthy(3, 10, 1000)], { view: 'map', size: { columns: 100, rows: 60 } });
    model.add(log(...start));
    model.press('enter');
    expect(model.rows().join('\n')).toMatch(/events of n1.*\n.*A single-leader cluster of 2 nodes started/);
    expect(model.rows().join('\n')).not.toMatch(/n1 started|became ready/);
  });
});

describe('entries that a cut log discards', () => {
  const discarded = (node: string, count: number, from = 3): readonly ClusterEvent[] =>
    log(
      ...Array.from(
        { length: count },
        (_, i) => [node, 'discarded', { at: `1@n1/${from + i}`, key: `k${i}` }] as const,
      ),
    );

  test('are one line, which says how many and of which keys', () => {
    const all = [...discarded('n1', 200), ...discarded('n2', 1), ...log(['n1', 'rewound', { entries: 200 }])];
    const rows = eventRows(all, '');
    expect(rows.map((row) => rowText(row, false))).toEqual([
      'n1 discarded 200 entries: k0, k1, k2, k3, k4 and 195 more',
      'n2 discarded a write of k0 (entry 3)',
      'n1 rewound its log by 200 entries',
    ]);
  });

  test('are found one by one', () => {
    const [row] = eventRows(discarded('n1', 200), 'k17');
    expect(rowText(row!, false)).toBe('n1 discarded 11 entries: k17, k170, k171, k172, k173 and 6 more');
  });

  test('do not move what is read further back', () => {
    const model = told([healthy(3, 10, 1000)], { view: 'events', size: { columns: 80, rows: 15 } });
    model.add(
      log(...Array.from({ length: 40 }, (_, i) => ['n2', 'recovered', { reason: `mark ${i}` }] as const)),
    );
    for (let i = 0; i < 5; i += 1) model.press('up');
    const before = model.rows().slice(3, -2);
    model.add(discarded('n1', 30));
    model.add(discarded('n1', 30, 33));
    expect(model.rows().slice(3, -2)).toEqual(before);
  });
});

test('going offline, a lost conflict and a repair outlast the chatter of the dashboard', () => {
  const conflict = { key: 'x', versions: '', resolution: 'lww' };
  const all = log(
    [null, 'set', { offline: 'n3' }],
    [null, 'set', { offline: 'none' }],
    ['n1', 'conflict', { ...conflict, losers: 'a/1' }],
    ['n2', 'conflict', { ...conflict, losers: 'a/1' }],
    ['n3', 'conflict', conflict],
    [null, 'repair', { nodes: 'all' }],
    ['n1', 'repaired', { from: 'n2', keys: 1, bytes: 9 }],
  );
  expect(chooseNews(all, 4).map((row) => rowText(row, false))).toEqual([
    'The cluster set offline to n3',
    'The cluster set offline to none',
    'n2 discarded a write in a conflict on x: lww (+2 similar)',
    'replab started anti-entropy on all nodes',
  ]);
  expect(all.flatMap(findMark).map(({ kind }) => kind)).toEqual(['fault', 'repair']);
});
