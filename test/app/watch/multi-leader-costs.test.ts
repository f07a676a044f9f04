import { expect, test } from 'vitest';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { ConflictReport, ShardReport } from '../../../src/replication/status/observer.ts';
import { buildSnapshot } from '../../../src/snapshot/build-snapshot.ts';
import { observations, observed } from '../../cluster/supervisor/observed.ts';
import { QuietWorld } from '../../replication/multi-leader/quiet-world.ts';
import { told } from './story.ts';

/** Three leaders, of which two have written the same twelve keys. */
const cluster = new QuietWorld(3);
cluster.apart(() => {
  for (const id of ['n1', 'n2']) for (let i = 0; i < 12; i += 1) cluster.put(id, `k${i}`, id);
});

function takeSnapshot(killed?: string): Snapshot {
  const nodes = cluster.world.ids.map((id) =>
    id === killed ? observed(id, null, { state: 'killed' }) : observed(id, cluster.status(id)),
  );
  return buildSnapshot(
    observations(nodes, { mode: 'multi-leader' }, { options: { topology: 'all-to-all' } }),
  );
}

/** The first line and the two costs, at 80 columns. `figures` replace those of the observer. */
function draw(snapshot: Snapshot, figures?: Pick<ShardReport, 'soleCopies' | 'conflicts'>) {
  const { soleCopies: _, conflicts: __, ...older } = snapshot.health.shards[0]!;
  const health = figures ? { ...snapshot.health, shards: [{ ...older, ...figures }] } : snapshot.health;
  // The dashboard replaces the boxes under steady writes.
  const busy = [0, 1, 2, 3].map((i) => ({
    ...snapshot,
    tMs: 5000 + i * 200,
    health: { ...health, shards: [{ ...health.shards[0]!, writes: i * 50 }] },
  }));
  const lines = told(busy, { view: 'map' }).rows();
  expect(lines.join()).toContain('what it costs');
  const find = (label: string) =>
    lines
      .find((line) => line.startsWith(` ${label}`))
      ?.slice(11)
      .trimEnd();
  return { first: lines[0]!.trim(), atRisk: find('at risk'), conflicts: find('conflicts') };
}

test('writes that lost a conflict are in the first line and among the costs', () => {
  expect(draw(takeSnapshot())).toEqual({
    first: '▲ at least 12 writes are lost to conflicts (lww-hlc)',
    atRisk: 'only writes in flight',
    conflicts: '◆ 12 at n1, 12 at n2, … · at least 12 writes lost (lww-hlc)',
  });
});

test.for<[ConflictReport['handling'], string | null, number, string | undefined]>([
  ['merge', 'merge', 3, '◆ 3 at n1 · merged'],
  ['keep', null, 3, '◆ 3 at n1 · kept as siblings'],
  ['discard', 'priority', 0, undefined],
  ['overwrite', null, 0, undefined],
])('the outcome of conflicts under %s', ([handling, policy, n1, expected]) => {
  const conflicts = { handling, policy, found: { n1, n2: 0, n3: 0 }, lostAtLeast: 0 };
  expect(draw(takeSnapshot(), { conflicts }).conflicts).toBe(expected);
});

test('the line says if an engine may have overwritten updates', () => {
  const conflicts = {
    handling: 'overwrite',
    policy: null,
    found: { n1: 0, n2: 0, n3: 0 },
    lostAtLeast: null,
  } as const;
  expect(draw(takeSnapshot(), { conflicts }).conflicts).toBe('cannot tell if concurrent updates were lost');
});

test.for([
  [undefined, { n1: 0, n2: 1, n3: 0 }, '~1 change that n2 has, and no other running node'],
  ['n1', { n1: 59, n2: 70, n3: 0 }, 'n1 had at least 59 changes that no other running node has'],
  ['n1', { n1: 0, n2: 0, n3: 0 }, 'not known until n1 answers'],
] as const)('the risk with %s killed and the sole copies %j', ([killed, soleCopies, expected]) => {
  expect(draw(takeSnapshot(killed), { soleCopies }).atRisk).toBe(expected);
});

test('a snapshot of an older release gets no guess', () => {
  expect(draw(takeSnapshot(), {})).toMatchObject({ atRisk: undefined, conflicts: '◆ 12 at n1, 12 at n2, …' });
});
