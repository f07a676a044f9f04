import { describe, expect, test } from 'vitest';
import { buildSnapshot } from '../../../src/snapshot/build-snapshot.ts';
import type { FaultView, Snapshot } from '../../../src/model/snapshot.ts';
import { firstLayout } from '../../../src/replication/layout.ts';
import { statusOf as leaderlessStatus } from '../../replication/leaderless/statuses.ts';
import type { Comparison } from '../../../src/replication/status/observer.ts';
import { at, node, sample, silent } from '../../cluster/client/sample.ts';
import { observations, observed } from '../../cluster/supervisor/observed.ts';
import { paintLine, plainPainter } from '../../../src/app/text/line.ts';
import { readEvent, type StoredEvent } from '../../../src/model/event.ts';
import { countLoadReads } from '../../../src/app/watch/observe/load-reads.ts';
import { observationOf, operationsOf } from './observe/seen.ts';
import { behind, fault, halved, healthy, noLeader, told, twoLeaders, type RenderedModel } from './story.ts';

const size = { columns: 100, rows: 24 };
const watch = (snapshots: readonly Snapshot[]) => told(snapshots, { view: 'map', size });
const textOf = (model: RenderedModel) => model.rows().join('\n');
const rowOf = (model: RenderedModel, id: string) =>
  model
    .rows()
    .find((line) => line.slice(1).startsWith(`${id} `))
    ?.slice(1)
    .replaceAll(/[▁-█·]{2,}/g, '')
    .replaceAll(/ +/g, ' ');
const isDashboard = (model: RenderedModel) => textOf(model).includes('what it costs');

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
      `to n2 would lose no acknowledged write · to n3 ~${delayMs / 10} entries`,
    );
  });

  test('an ordinary lag is no warning, unless there is a fault or it lasts', () => {
    const lagging = (forMs: number, faults: readonly FaultView[] = []) => {
      const nodes = [node('n1'), node('n2', { replicas: [at(8)] })];
      return watch([sample({ nodes, forMs, faults })]).rows()[0];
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
    expect(rowOf(model, 'n2')).toBe('n2 ○ follower 0 matches up to 1590');
    expect(rowOf(model, 'n3')).toBe('n3 ○ follower ◄ 30 behind ~0.3s ≠ DIVERGED');
    expect(rowOf(watch([...load(4000), twoLeaders(3, 1410, 4200)]), 'n1')).toBe(
      'n1 ★ leader OLD ╠ FORKED, 7 to discard',
    );
  });

  test('a node that lags is not called "same"', () => {
    const rowAt = (position: number | null) => {
      const compared = { n3: { result: 'same', at: position, ageMs: 0 } } as const;
      const model = watch([withComparisons(behind(3, 1000, 30, 1000), compared)]);
      model.press('d');
      return rowOf(model, 'n3');
    };
    expect(rowAt(970)).toMatch(/◄ 30 behind .* matches up to 970$/);
    expect(rowAt(null)).toMatch(/◄ 30 behind .* has not diverged$/);
  });

  test('there is no rate before one is measured', () => {
    const [first] = load(1000);
    const probedEarlier = { ...first!, nodes: first!.nodes.map((view) => ({ ...view, seenMs: 400 })) };
    expect(textOf(watch([probedEarlier]))).not.toContain('/s');
    expect(textOf(watch([{ ...probedEarlier, unit: 'byte' } as Snapshot]))).not.toContain('/s');
    expect(textOf(watch(load(1400)))).toMatch(/\d\d writes\/s/);
    expect(textOf(watch([healthy(3, 10, 1000), healthy(3, 10, 2000)]))).toContain(' 0 writes/s');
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
    expect(rowOf(model, 'n3')).toContain('matches up to 1410');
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
    const rows = model.rows().slice(4, 8);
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

describe('without a leader', () => {
  /** n1 is isolated after 2 s. Each other node makes 50 writes a second. */
  function watchIsolation(
    ids: readonly string[],
    options: Readonly<Record<string, string>>,
    layout = firstLayout(ids),
  ) {
    const snapshotAt = (tMs: number): Snapshot => {
      const statusOf = (id: string) =>
        leaderlessStatus({
          heard: ids,
          written: id === 'n1' ? 0 : tMs / 20,
          shared: Object.fromEntries(ids.map((other) => [other, id === 'n1' ? 1 : 2])),
        });
      const faults = tMs > 2000 ? [fault('f1', 'isolate n1')] : [];
      const nodes = ids.map((id) => observed(id, statusOf(id)));
      const cluster = { options, readConfiguration: () => ({ options, layout }) };
      return buildSnapshot(observations(nodes, { mode: 'leaderless', tMs, faults }, cluster));
    };
    return watch(until(6000, snapshotAt));
  }

  test('a node that is cut off misses the writes of the others', () => {
    const model = watchIsolation(['n1', 'n2', 'n3'], { n: '3', w: '2', r: '2' });
    expect(rowOf(model, 'n1')).toBe('n1 ○ replica ◄ ~400 missed ~3.8s not compared');
    expect(rowOf(model, 'n2')).toBe('n2 ○ replica ◄ ~0 missed not compared');
  });

  test('it misses only the writes of its share of the keys, also with replica counts by region', () => {
    const ids = ['n1', 'n2', 'n3', 'n4'];
    const layout = { ...firstLayout(ids), regions: { n1: 'eu', n2: 'us', n3: 'eu', n4: 'us' } };
    const model = watchIsolation(ids, { n: 'eu:1,us:1', w: '1', r: '1' }, layout);
    expect(rowOf(model, 'n1')).toBe('n1 ○ replica ◄ ~300 missed ~3.8s not compared');
  });
});

describe('the rows of events', () => {
  type Happening = readonly [tMs: number, node: string | null, name: string, fields?: StoredEvent['fields']];
  const election: readonly Happening[] = [
    [6000, null, 'partition', { id: 'f2', text: 'partition n1,n2/n3,n4,n5' }],
    [7000, 'n3', 'promoted', { epoch: '3@n3' }],
    [7100, 'n4', 'suspected', { node: 'n1' }],
    [7100, 'n4', 'suspected', { node: 'n2' }],
    [7200, 'n5', 'suspected', { node: 'n1' }],
  ];
  function tell(happenings: readonly Happening[], rows: number): RenderedModel {
    const model = told(load(8000, 0, 5), { view: 'map', size: { columns: 80, rows } });
    model.add(
      happenings.map(([tMs, id, name, fields = {}], i) =>
        readEvent({ seq: 8 + i, tMs, node: id, name, fields }),
      ),
    );
    return model;
  }
  const listEvents = (model: RenderedModel) =>
    model.rows().flatMap((line) => /^ +\+[\d.]+s +(.*)/.exec(line)?.[1] ?? []);

  test('a small screen has the partition and the new leader, and not what followed', () => {
    expect(listEvents(tell(election, 24)).slice(-2)).toEqual([
      '✕ The partition f2 separated n1 and n2 from n3, n4 and n5',
      '★ n3 became the leader of epoch 3',
    ]);
  });

  test('a large screen folds the chatter, and the view of events has all of it', () => {
    const model = tell(election, 50);
    expect(listEvents(model).slice(-2)).toEqual([
      '★ n3 became the leader of epoch 3',
      '? n5 stopped hearing from n1 (+2 similar)',
    ]);
    model.press('5');
    expect(textOf(model).match(/n[45] stopped hearing/g)).toHaveLength(3);
  });

  test('old news gives way to any event', () => {
    const model = tell([...election, [90_000, null, 'baseline-saved']], 24);
    expect(listEvents(model).at(-1)).toContain('baseline');
  });

  test('a divergence and a halt are news, and have marks on the axis', () => {
    const troubles: readonly Happening[] = [
      [7500, 'n2', 'diverged'],
      [8000, 'n4', 'halted', { reason: 'has paused its replay' }],
      [8000, 'n5', 'suspected', { node: 'n4' }],
    ];
    const model = tell(troubles, 24);
    expect(listEvents(model).slice(-2)).toEqual([
      '≠ n2 diverged: the same writes gave different data',
      '‖ n4 has paused its replay',
    ]);
    expect(textOf(model)).toContain('─≠‖ now');
  });
});

describe('the graphs', () => {
  /** n3 is a tenth of a second behind, but three seconds from 6 s until 7 s. */
  const stall = until(9000, (tMs) => behind(3, 1000 + tMs / 10, tMs >= 6000 && tMs < 7000 ? 300 : 10, tMs));

  test.for([24, 30, 40])('keep their rows on a screen of %i while faults come and go', (rows) => {
    const findGraphs = (faults: readonly FaultView[]) =>
      told(
        load(3000, 0, 5).map((one) => ({ ...one, faults })),
        { view: 'map', size: { columns: 80, rows } },
      )
        .rows()
        .flatMap((line, i) => (/largest lag|[┤└]/.test(line) ? [i] : []));
    const calm = findGraphs([]);
    expect(calm.length).toBeGreaterThanOrEqual(4);
    expect(findGraphs([fault('f1', 'partition n1,n2/n3,n4/n5')])).toEqual(calm);
    expect(findGraphs([fault('f1', 'isolate n2'), fault('f2', 'link n1:n3 --delay 1s')])).toEqual(calm);
  });

  test('have a colour only in the columns of a lag that was more than ordinary', () => {
    const painter = {
      ...plainPainter,
      caution: (text: string) => `<${text}>`,
      good: (text: string) => `{${text}}`,
    };
    const { body } = told(stall, { view: 'map', size }).frame();
    const frame = body.lines.map((line) => paintLine(line, size.columns, '…', painter));
    const lines = frame.filter((line) => /[┤│]/.test(line));
    const rateAt = frame.findIndex((line) => line.includes('writes a second'));
    expect(lines.find((line) => line.includes(' 0 ┤'))).toMatch(/┤ +▂+▂?<█{2,3}>▂+$/);
    expect(frame[rateAt + 1]).toMatch(/┤ +[▁-█]+$/);
    expect(frame.find((line) => line.startsWith(' n3'))).toMatch(/ ▂+<▆{2,3}>▂+ /);
  });

  test('a lag of 0 is a row of dots, and a time before the first snapshot is blank', () => {
    expect(textOf(watch(load(3000)))).toMatch(/ 0 ┤ +·{5}\n/);
  });

  test('a lag, a pause of the writes and an event of one time are in one column', () => {
    const paused = until(7400, (tMs) => behind(3, 1000 + Math.min(tMs, 3000) / 10, tMs > 5000 ? 40 : 0, tMs));
    const frame = watch(paused).rows();
    const [lag, rate] = [
      frame.find((line) => line.includes(' 0 ┤'))!,
      frame.findLast((line) => line.includes('┤'))!,
    ];
    const axis = frame.find((line) => line.endsWith(' now'))!;
    expect(lag.indexOf('█')).toBe(axis.indexOf('★'));
    // The rate is that of the last second, so it reaches 0 one column after the last write.
    expect(rate.indexOf('·')).toBe(axis.indexOf('✕') + 1);
    expect(axis).toMatch(/^ +-44s └/);
  });
});

test('a diverged cluster names `diff`, on the dashboard and beside the boxes', () => {
  const diverged = node('n2', { replicas: [at(10, { digest: { ...at(10).digest, value: 7 } })] });
  const model = told([sample({ nodes: [node('n1'), diverged] })], { view: 'map', called: 'npx replab' });
  expect(textOf(model)).toContain('next: npx replab diff');
  model.press('d');
  expect(isDashboard(model)).toBe(true);
  expect(textOf(model)).toContain('next: npx replab diff');
});

describe('reads of a load, of which none was found stale', () => {
  function watchReads(snapshots: readonly Snapshot[], canFindStale: boolean): RenderedModel {
    const model = watch(snapshots);
    const last = snapshots.at(-1)!;
    const loadReads = { load: 'l1', total: 92, stale: 0, siblings: 0, lastMs: last.tMs, canFindStale };
    model.observed({ ...observationOf(last, [], {}), loadReads }, last.tMs);
    return model;
  }

  test.for([
    [0, true, 'reads none of the last 92 was found stale'],
    [0, false, 'reads cannot tell if the last 92 were stale'],
    [2000, true, 'reads at n3 they can be ~2.0s old · none of the last 92 was found stale'],
    [2000, false, 'reads at n3 they can be ~2.0s old · cannot tell if the last 92 were stale'],
  ] as const)('with a lag of %i ms, and a write to judge by: %s', ([lagMs, canFindStale, line]) => {
    expect(rowOf(watchReads(load(6000, lagMs), canFindStale), 'reads')?.trim()).toBe(line);
  });

  test('a load whose reads are all refused is not taken for another workload', () => {
    const snapshots = load(6000);
    const model = watch(snapshots);
    const refused = operationsOf('a write x 1', 'b read x - n3 fail').map((one) => ({ ...one, load: 'l1' }));
    model.observed({ ...observationOf(snapshots.at(-1)!, [], {}), loadReads: countLoadReads(refused) }, 6000);
    expect(rowOf(model, 'reads')).toContain('no read of a load was answered lately');
  });

  test('a node that is rewinding says what it waits for, and gives no old answers', () => {
    const snapshots = load(6000, 2000).map((one) => ({
      ...one,
      nodes: one.nodes.with(2, { ...one.nodes[2]!, troubles: ['rewinding'] }),
    }));
    const model = watchReads(snapshots, true);
    expect(rowOf(model, 'n3')).toMatch(/~ rewinding .* waits to compare logs/);
    expect(rowOf(model, 'reads')).not.toContain('n3');
  });
});
