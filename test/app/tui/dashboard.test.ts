import { describe, expect, test } from 'vitest';
import type { ScreenModel } from '../../../src/app/tui/model.ts';
import { buildSnapshot } from '../../../src/snapshot/build-snapshot.ts';
import type { FaultView, Snapshot } from '../../../src/model/snapshot.ts';
import { noRepairCounts } from '../../../src/replication/status/repair-counts.ts';
import type { Comparison } from '../../../src/replication/status/observer.ts';
import { at, node, sample, silent } from '../../cluster/client/sample.ts';
import { observations, observed } from '../../cluster/supervisor/observed.ts';
import { behind, fault, halved, healthy, noLeader, told, twoLeaders } from './story.ts';

const size = { columns: 100, rows: 24 };
const watch = (snapshots: readonly Snapshot[]) => told(snapshots, { view: 'map', size });
const textOf = (model: ScreenModel) => model.frame().join('\n');
const rowOf = (model: ScreenModel, id: string) =>
  model
    .frame()
    .find((line) => line.slice(1).startsWith(`${id} `))
    ?.slice(1)
    .replaceAll(/[▁-█]/g, '')
    .replaceAll(/ +/g, ' ');
const isDashboard = (model: ScreenModel) => textOf(model).includes('what it costs');

/** A snapshot every 200 ms, from 1 s until `untilMs`. */
const until = (untilMs: number, snapshotAt: (tMs: number) => Snapshot) =>
  Array.from({ length: (untilMs - 1000) / 200 + 1 }, (_, i) => snapshotAt(1000 + i * 200));
/** A hundred writes a second. n3 gets each one `delayMs` after the leader. */
const load = (untilMs: number, delayMs = 0, nodes = 3) =>
  until(untilMs, (tMs) => behind(nodes, 1000 + tMs / 10, delayMs / 10, tMs));

function withComparisons(snapshot: Snapshot, compared: Record<string, Comparison>): Snapshot {
  const { health } = snapshot;
  return { ...snapshot, health: { ...health, shards: [{ ...health.shards[0]!, compared }] } };
}

describe('dashboard or boxes', () => {
  test('a load brings the dashboard within half a second, and the boxes return five seconds after it', () => {
    expect(isDashboard(watch(load(1400)))).toBe(true);
    const model = watch(load(3000));
    model.tick(7900);
    expect(isDashboard(model)).toBe(true);
    expect(model.showsValues).toBe(false);
    model.tick(8000);
    expect(isDashboard(model)).toBe(false);
    expect(model.showsValues).toBe(true);
  });

  test.for([
    ['a write by hand every 1.5 s', [0, 1500, 3000, 4500, 6000, 7500, 9000], 1, false],
    ['one import of a thousand keys', [0, 5000], 1000, false],
    ['two writes a second', [0, 500, 1000, 1500, 2000, 2500], 1, true],
  ] as const)('%s', ([, times, writes, expected]) => {
    expect(isDashboard(watch(times.map((tMs, i) => healthy(3, 10 + i * writes, tMs))))).toBe(expected);
  });

  test('a log of bytes that only pings let grow is at rest', () => {
    const pinged = until(5000, (tMs) => ({ ...healthy(3, tMs, tMs), unit: 'byte' }) as Snapshot);
    expect(isDashboard(watch(pinged))).toBe(false);
    const written = pinged.map((one) => ({
      ...one,
      nodes: one.nodes.map((view) => ({ ...view, digest: null })),
    }));
    expect(isDashboard(watch(written))).toBe(true);
  });

  test('writes that only a forked old leader takes keep it too', () => {
    const split = until(20_000, (tMs) => {
      const snapshot = twoLeaders(3, 1400, 3000 + tMs);
      const [old] = twoLeaders(3, 1400 + tMs / 10, 0).nodes;
      return { ...snapshot, nodes: snapshot.nodes.with(0, old!) };
    });
    const model = watch([...load(3800), ...split]);
    expect(isDashboard(model)).toBe(true);
    expect(textOf(model)).toContain('100 writes/s');
  });

  test('it stays while no node takes the writes, however long that lasts', () => {
    const model = watch([...load(3000), noLeader(3, 1300, 3200)]);
    model.tick(60_000);
    expect(isDashboard(model)).toBe(true);
    expect(textOf(model)).not.toContain('writes go on');
    model.receive(healthy(3, 1300, 61_000), 61_000);
    model.tick(66_000);
    expect(isDashboard(model)).toBe(false);
  });

  test('d switches by hand, and a second d gives the choice back to the writes', () => {
    const model = watch(load(3000));
    model.press('d');
    expect(isDashboard(model)).toBe(false);
    model.press('d');
    expect(isDashboard(model)).toBe(true);
    model.tick(9000);
    expect(isDashboard(model)).toBe(false);
    model.press('d');
    expect(isDashboard(model)).toBe(true);
  });
});

describe('a single leader', () => {
  test.for([
    [300, '◄ 30 behind ~0.3s'],
    [2500, '◄ 250 behind ~2.5s'],
  ] as const)('a delay of %i ms is the lag in time', ([delayMs, lag]) => {
    const model = watch(load(6000, delayMs));
    expect(rowOf(model, 'n3')).toContain(lag);
    expect(rowOf(model, 'n1')).toBe('n1 ★ leader log ends at 1600');
    expect(textOf(model)).toContain(
      `to n2 would lose only writes in flight · to n3 ~${delayMs / 10} entries`,
    );
  });

  test('an ordinary lag is no warning, unless there is a fault or it lasts', () => {
    const lagging = (forMs: number, faults: readonly FaultView[] = []) => {
      const nodes = [node('n1'), node('n2', { replicas: [at(8)] })];
      return watch([sample({ nodes, forMs, faults })]).frame()[0];
    };
    expect(lagging(200)).toBe(' ● n1 leads epoch 1@n1, followers keep up with new writes');
    expect(lagging(1000)).toContain('▲ n2 is 2 entries behind');
    expect(lagging(200, [fault('f1', 'link n1:n2 --delay 200ms')])).toContain('▲ n2 is 2 entries behind');
  });

  test('behind, forked and diverged have a word and a sign each', () => {
    const compared = {
      n2: { result: 'same', at: 1590, ageMs: 0 },
      n3: { result: 'diverged', at: 996, ageMs: 9000 },
    } as const;
    const model = watch(load(6000, 300).map((one) => withComparisons(one, compared)));
    expect(rowOf(model, 'n2')).toBe('n2 ○ follower 0 = same at 1590');
    expect(rowOf(model, 'n3')).toBe('n3 ○ follower ◄ 30 behind ~0.3s ≠ DIVERGED');
    expect(rowOf(watch([...load(4000), twoLeaders(3, 1410, 4200)]), 'n1')).toBe(
      'n1 ★ leader OLD ╠ FORKED, 7 to discard',
    );
  });

  test('an old comparison is not called "same"', () => {
    const old = { result: 'same', at: 1000, ageMs: 12_000 } as const;
    const model = watch(load(6000, 300).map((one) => withComparisons(one, { n2: old, n3: old })));
    expect(rowOf(model, 'n2')).toBe('n2 ○ follower 0 last equal 12s ago');
    expect(textOf(model)).toContain('not compared while writes go on · last equal 12s ago');
  });

  test('the last match of a forked node is not the time at which the data were equal', () => {
    const compared = {
      n1: { result: 'same', at: 1000, ageMs: 3000 },
      n3: { result: 'same', at: 1410, ageMs: 0 },
    } as const;
    const model = watch([...load(4000), withComparisons(twoLeaders(3, 1410, 4200), compared)]);
    expect(rowOf(model, 'n3')).toContain('= same at 1410');
    expect(textOf(model)).not.toMatch(/last equal|not compared/);
  });

  test('a leader that misses a probe keeps its role in brackets', () => {
    const nodes = [node('n1', { ...silent, silentSince: -2000, hasTimedOut: true }), node('n2'), node('n3')];
    const model = watch([...load(3000), sample({ nodes, tMs: 6000 })]);
    expect(rowOf(model, 'n1')).toBe('n1 ? (leader) has not answered for 3s');
    expect(rowOf(model, 'n2')).not.toContain(' 0 ');
    expect(textOf(model)).not.toMatch(/no leader|next:|would lose/);
  });

  test('the sides of a partition stand together, and the arrow keys follow the rows', () => {
    const cut = load(3000).map((one) => ({ ...one, faults: [fault('f1', 'isolate n2')] }));
    const model = watch(cut);
    const rows = model.frame().slice(4, 8);
    expect(rows.map((row) => row.slice(0, 4).trim())).toEqual(['›n1', 'n3', '╌╌ ✕', 'n2']);
    model.press('down');
    expect(model.state.selected).toBe('n3');
  });

  test.for([
    [80, 24],
    [200, 60],
  ] as const)('all of 50 nodes are on a screen of %i×%i', ([columns, rows]) => {
    const model = told([...load(3000, 0, 50), halved(50, 1310, 3200)], {
      view: 'map',
      size: { columns, rows },
    });
    const named = [...textOf(model).matchAll(/\bn(\d+) +[★○✕‖]/g)].map(([, number]) => Number(number));
    expect(new Set(named).size).toBe(50);
    expect(textOf(model)).toContain('largest lag');
  });
});

test('without a leader, a node that is cut off misses the writes of the others', () => {
  const ids = ['n1', 'n2', 'n3'];
  const snapshotAt = (tMs: number): Snapshot => {
    const statusOf = (id: string) => ({
      ...{ stopped: null, pending: 0, suspects: [], heard: ids, keys: 3, repairs: 0, layout: 1, round: null },
      ...{ tombstones: 0, leftover: 0, antiEntropy: { ...noRepairCounts, rounds: 0 } },
      written: id === 'n1' ? 0 : tMs / 20,
      shared: Object.fromEntries(ids.map((other) => [other, id === 'n1' ? 1 : 2])),
      hints: { held: {}, created: 0, delivered: 0, expired: 0, moved: 0 },
    });
    const faults = tMs > 2000 ? [fault('f1', 'isolate n1')] : [];
    const nodes = ids.map((id) => observed(id, statusOf(id)));
    return buildSnapshot(
      observations(nodes, { mode: 'leaderless', tMs, faults }, { options: { n: '3', w: '2', r: '2' } }),
    );
  };
  const model = watch(until(6000, snapshotAt));
  expect(rowOf(model, 'n1')).toBe('n1 ○ replica ◄ ~400 missed ~3.8s not compared');
  expect(rowOf(model, 'n2')).toBe('n2 ○ replica ◄ ~0 missed not compared');
});
