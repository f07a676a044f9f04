import { describe, expect, test } from 'vitest';
import { ProbeChecks } from '../../../../src/app/testing/drill/probe-checks.ts';
import { ScenarioFault } from '../../../../src/app/testing/drill/scenario-fault.ts';
import type { ScenarioName } from '../../../../src/app/testing/drill/scenarios.ts';
import {
  describeStop,
  hang,
  onStage,
  request,
  stopOf,
  type Probe,
  type Stage,
  type StageOptions,
} from './stage.ts';
import { after, elapse, nowMs } from './virtual-time.ts';

/** The fault follows one probe and one write of replab, and begins at 1 s. `prepare` runs just before it. */
function inject(scenario: ScenarioName, options: StageOptions = {}, prepare = (_stage: Stage) => {}) {
  return onStage({ scenario, ...options }, async (stage) => {
    const { cluster, prober } = stage;
    const fault = new ScenarioFault(stage, new ProbeChecks(stage));
    await Promise.all([prober.single(), fault.requireOwnWrite(), elapse(1000)]);
    prepare(stage);
    const stop = await stopOf(fault.inject(cluster.use));
    const { steps, beganMs, lostWrites, ownWrites } = fault;
    return {
      ...stage,
      fault,
      stop,
      miss: describeStop(fault.miss),
      caveats: [...fault.caveats],
      calls: cluster.calls.join(', '),
      steps: steps.map(({ text }) => text).join(', '),
      /** From the first change until the clock starts. */
      outageMs: (steps.at(-1)?.atMs ?? 0) - beganMs,
      lostWrites,
      ownWrites,
    };
  });
}

const elects = { cluster: { elects: true } };
const crashAt = (ms: number) => (stage: Stage) => after(ms, () => (stage.server.exit = 1));
const hidesErrors: Probe = (stage) => request(stage).then(() => 0);

test.for<[ScenarioName, string]>([
  ['stale-dns', 'switchover, settle, write at n1, hold clients, the address moves, settle'],
  ['vanish', 'pause n1, failover'],
  ['crash', 'hold clients, kill n1, failover'],
  ['switchover', 'switchover, settle'],
  ['restart', 'hold clients, stop n1, reset clients of n2 n3, start n1, settle'],
  ['follower-dies', 'pause n2 n3, kill n2 n3, start n2 n3, settle'],
  ['follower-promoted', 'switchover, settle'],
  ['freeze', 'pause n1, failover'],
  ['loading', 'settle'],
])('%s reaches a sound server with: %s', async ([scenario, calls]) => {
  expect(await inject(scenario)).toMatchObject({ calls, stop: null, miss: null, caveats: [] });
});

describe('a probe that passes while the address is stale is repeated at the old leader alone', () => {
  const needsOtherNode: Probe = async ({ cluster }) => (await elapse(10), Number(cluster.areFollowersCut));
  const use = { address: true, followers: true, nodes: false, connections: 1 };

  test.for<[string, StageOptions, RegExp]>([
    ['passes there too', { probe: hidesErrors }, /^bad-probe: the probe hides errors/],
    ['fails there', { probe: needsOtherNode }, /^does-not-apply: the program finds the leader/],
    ['may fail there at a read', { probe: needsOtherNode, cluster: { use } }, /^not-decided: .* either/],
  ])('and %s', async ([, options, stop]) => {
    expect((await inject('stale-dns', options)).stop).toMatch(stop);
  });
});

describe('the clock starts', () => {
  test('with the first write at the new leader, although the order returns later', async () => {
    const { fault } = await inject('switchover', { cluster: { rejoinMs: 2000 } });
    expect(fault.steps).toEqual([
      { atMs: 1000, text: 'switchover' },
      { atMs: 1505, text: 'the clock starts' },
    ]);
  });

  test('not before the last step', async () => {
    expect(await inject('stale-dns')).toMatchObject({ outageMs: 2500 });
  });

  test('only if the database takes a write of replab', async () => {
    const { stop } = await inject('crash', { cluster: { replaceLeader: async () => {} } });
    expect(stop).toBe('not-decided: the database took no write of replab either');
  });
});

describe('during the fault', () => {
  test('there are four probes and four writes of replab in a second', async () => {
    const { prober, ownWrites } = await inject('crash');
    const countFrom1100To3100 = (all: readonly { fromMs: number }[]) =>
      all.filter(({ fromMs }) => fromMs >= 1100 && fromMs < 3100).length;
    expect([countFrom1100To3100(prober.probes), countFrom1100To3100(ownWrites)]).toEqual([8, 8]);
  });

  test('the probes end with the fault, and a write of replab that outlasts it is no part of the outage', async () => {
    await onStage({}, async (stage) => {
      stage.cluster.write = async (withinMs) => (withinMs === 1000 ? elapse(1000).then(() => null) : 'n2');
      const fault = new ScenarioFault(stage, new ProbeChecks(stage));
      await fault.inject(stage.cluster.use);
      await elapse(2000);
      expect(fault.ownWrites).toEqual([{ fromMs: 500, toMs: 500, node: 'n2' }]);
      expect(stage.prober.probes.map(({ fromMs }) => fromMs)).toEqual([0, 250, 500]);
    });
  });

  test('replab does not write if the scenario counts the traffic', async () => {
    expect((await inject('loading')).ownWrites.map(({ node }) => node)).toEqual(['n1', 'n1']);
  });

  test('at most 32 probes wait, which leaves room for those after it', async () => {
    const probe: Probe = (_, { number }) => (number < 5 ? 1 : hang());
    const { prober } = await inject(
      'crash',
      { probe, outageMs: 10_000 },
      (stage) => (stage.prober.patienceMs = 20),
    );
    expect(prober.probes.filter(({ exit }) => exit === null)).toHaveLength(32);
  });

  test.for([
    ['fails', request, [expect.stringMatching(/^the port of the server was closed for a time/)]],
    ['passes', hidesErrors, []],
  ] as const)('a closed port is a caveat if the probe %s', async ([, probe, caveats]) => {
    expect(await inject('switchover', { probe, server: { listens: false } })).toMatchObject({ caveats });
  });
});

test.for<[string, StageOptions, number, string]>([
  ['lasts 2 s', {}, 2, 'kill n1, failover'],
  ['lasts for --outage', { outageMs: 6000 }, 6, 'kill n1, failover'],
  ['is left to an election', elects, 2, 'kill n1'],
  ['outlasts an election with --outage', { ...elects, outageMs: 6000 }, 6, 'kill n1, the outage ends'],
])('the outage of a crash %s', async ([, options, seconds, steps]) => {
  const done = await inject('crash', options);
  expect([Math.floor(done.outageMs / 1000), done.steps]).toEqual([seconds, `${steps}, the clock starts`]);
  expect(done.calls.includes('reset clients of n2 n3')).toBe(steps.includes('the outage ends'));
  expect(done.lines.includes('the outage goes on: 2s of 6s')).toBe(seconds === 6);
  expect(done.lines.join()).not.toContain('of 0s');
});

test('a crash of the server ends --outage', async () => {
  expect(Math.floor((await inject('crash', { outageMs: 60_000 }, crashAt(3000))).outageMs / 1000)).toBe(3);
});

describe('a recovery proves nothing', () => {
  const noRefusal = 'not-decided: a closed port does not refuse connections on this system';

  test.for<[ScenarioName, string | null]>([
    ['crash', noRefusal],
    ['restart', noRefusal],
    ['switchover', null],
  ])('without refused connections, if %s needs them', async ([scenario, miss]) => {
    expect(await inject(scenario, { closedPortsRefuse: false })).toMatchObject({ miss });
  });

  test('if the server has not met the stale address, unless it has crashed', async () => {
    const unvisited = { cluster: { isVisited: false } };
    expect((await inject('stale-dns', unvisited)).miss).toBe(
      'not-decided: the server did not connect while the address was stale',
    );
    expect((await inject('stale-dns', unvisited, crashAt(1000))).miss).toBeNull();
  });

  test('if the server has not logged in during the silence', async () => {
    const probe: Probe = (stage) => (stage.cluster.gate.holds === 'all' ? hang() : request(stage));
    expect(await inject('freeze', { probe })).toMatchObject({
      miss: expect.stringMatching(/^not-decided: the server opened no connection during 4s/),
      steps: 'the proxy holds queries, pause n1, failover, the clock starts',
    });
  });
});

describe('a probe that passes while no write is possible', () => {
  const hides = (why: string) =>
    `bad-probe: the probe hides errors or does not write: it passed while ${why}`;
  const use = { nodes: true };

  test.for<[string, ScenarioName, StageOptions, string | null]>([
    ['is bad at a stale address', 'stale-dns', {}, hides('the address led to the old leader')],
    ['is bad without a leader', 'crash', { cluster: { use } }, hides('the leader was down')],
    ['is sound if the cluster elects a leader', 'crash', elects, null],
    [
      'has bypassed the address if the program knows the nodes',
      'stale-dns',
      { cluster: { use } },
      'does-not-apply: the program finds the leader without the cluster address',
    ],
    ['is needed to show that bypass', 'stale-dns', { cluster: { use }, probe: request }, null],
  ])('%s', async ([, scenario, options, stop]) => {
    expect(await inject(scenario, { probe: hidesErrors, ...options })).toMatchObject({ stop, caveats: [] });
  });

  test.for([
    [
      hidesErrors,
      ['probes passed while the leader was down; that suits a cache, but may not suit a queue or a lock'],
    ],
    [request, []],
  ] as const)('is only a caveat for the second store: %#', async ([probe, caveats]) => {
    expect(await inject('crash', { probe, store: 'second' })).toMatchObject({ stop: null, caveats });
  });
});

test.for<[ScenarioName, number | null, string]>([
  ['vanish', null, 'not-decided: the server sent the database no query during a probe'],
  [
    'follower-dies',
    null,
    'does-not-apply: the program connects to a follower, but the server reads nothing there',
  ],
  ['follower-dies', 1, 'not-decided: the server ended with exit 1 before the fault'],
])('%s pauses no node without a query of the server, whose exit is %s', async ([scenario, exit, stop]) => {
  expect(await inject(scenario, { probe: () => 0, server: { exit } })).toMatchObject({ stop, calls: '' });
});

describe('lost-writes', () => {
  const harmless = 'does-not-apply: no probe passed at the old leader while replication was cut';
  const lost = (count: number, unknown: string | null = null) => ({ drops: { yes: count, unknown } });
  /** Only the probes up to this number pass while replication is cut. The first burst has the numbers 3 to 10. */
  const passesUpTo =
    (last: number, later: Probe = () => 1): Probe =>
    (stage, run) =>
      stage.cluster.isIsolated && run.number > last ? later(stage, run) : request(stage);
  const countBursts = (calls: string) => calls.split('hold clients').length - 1;

  test('cuts replication until 40 probes have passed, and counts what the failover has lost', async () => {
    // The single probes fail, so five bursts of 8 make exactly 40.
    const probe: Probe = (stage, { burst }) => (burst === null ? 1 : request(stage));
    const done = await inject('lost-writes', { probe, cluster: lost(41) });
    expect(done).toMatchObject({
      miss: null,
      caveats: [],
      lostWrites: { count: 41, unknown: null, probes: 40 },
    });
    expect(done.calls).toBe(`isolate n1, ${'hold clients, '.repeat(5)}kill n1, failover`);
  });

  test.for<[string, StageOptions, object]>([
    [
      'the writes cannot be counted',
      { cluster: lost(0, 'why') },
      { miss: null, lostWrites: { count: 0, unknown: 'why' } },
    ],
    [
      'no write is lost',
      {},
      {
        miss: 'not-decided: probes passed while replication was cut, but no write was lost',
        lostWrites: undefined,
      },
    ],
    [
      'writes that may have waited are lost',
      { cluster: { drops: { yes: 1, perhaps: 2 } } },
      { lostWrites: { count: 3 } },
    ],
    [
      'probes pass in spite of synchronous replication',
      { cluster: { isAsynchronous: false, drops: { no: 48 } } },
      { miss: null, lostWrites: { unknown: expect.stringContaining('synchronous_commit=off') } },
    ],
    [
      'the server waits for a follower without a limit',
      { probe: passesUpTo(0, hang), isAskedFor: true, cluster: lost(9) },
      { miss: null, lostWrites: { count: 0, unknown: null } },
    ],
    [
      'probes stop passing',
      { probe: passesUpTo(10), cluster: lost(9) },
      { caveats: [], lostWrites: { probes: 9 } },
    ],
    [
      'the server itself insists on a follower',
      { probe: passesUpTo(0), cluster: lost(9) },
      {
        stop: null,
        miss: null,
        lostWrites: { count: 0 },
        caveats: [expect.stringMatching(/^no probe passed .* dropped 9 writes; only --verify/)],
        calls: 'isolate n1, hold clients, kill n1, failover',
      },
    ],
    [
      'replication is synchronous',
      { probe: passesUpTo(0), cluster: { isAsynchronous: false } },
      { stop: harmless },
    ],
    [
      'the writes wait',
      { probe: passesUpTo(0, hang) },
      { stop: harmless, calls: 'isolate n1, hold clients' },
    ],
  ])('when %s', async ([, options, expected]) => {
    expect(await inject('lost-writes', options)).toMatchObject(expected);
  });

  describe('if it is asked for under synchronous replication', () => {
    const asked = (probe: Probe, cluster: object = {}) =>
      inject('lost-writes', { probe, isAskedFor: true, cluster: { isAsynchronous: false, ...cluster } });
    /** Each probe gives up at once, until the leader goes on without its followers. */
    const fallsBackAt =
      (ms: number): Probe =>
      (stage) =>
        stage.cluster.isIsolated && nowMs() < 1000 + ms ? 1 : request(stage);

    test.for([
      ['fail', passesUpTo(0)],
      ['wait', passesUpTo(0, hang)],
    ] as const)('it loses nothing if the probes %s', async ([, probe]) => {
      const done = await asked(probe);
      expect(done).toMatchObject({ stop: null, miss: null, lostWrites: { count: 0, unknown: null } });
      expect(done.calls).toMatch(/kill n1, failover/);
    });

    test.for([
      [10_000, 0],
      [30_000, 30_000],
    ])('it waits out a fallback after %i ms', async ([ms, syncTimeoutMs]) => {
      const { lostWrites } = await asked(fallsBackAt(ms!), { ...lost(40), syncTimeoutMs });
      expect(lostWrites!.probes).toBeGreaterThanOrEqual(40);
    });

    test('it is not decided if a probe has passed around an election, and the count is unknown', async () => {
      const done = await asked(request, { ...lost(0, 'why'), hasSameLeader: async () => false });
      expect(done.miss).toMatch(/^not-decided: a probe passed around the election/);
    });
  });

  test.for<[string, (stage: Stage) => void]>([
    ['an election', ({ cluster }) => after(100, () => (cluster.writer = 'n2'))],
    ['a crash of the server', crashAt(100)],
  ])('does not count the probes after %s', async ([, prepare]) => {
    const done = await inject('lost-writes', { probe: hidesErrors, cluster: lost(0, 'why') }, prepare);
    expect(done).toMatchObject({ stop: null, miss: harmless, lostWrites: undefined });
    expect(countBursts(done.calls)).toBe(1);
  });
});

describe('loading', () => {
  const slow: Probe = async (stage) => (await Promise.all([request(stage), elapse(1000)]))[0];
  const failsBefore: Probe = (stage, { number }) => (number === 1 ? 1 : hidesErrors(stage));
  const failsFirst: Probe = (stage, { number }) => (number === 2 ? request(stage) : hidesErrors(stage));
  const ownRequest = 'not-decided: a probe failed, perhaps at its own request to the database';
  const gate = { fromProbes: 1 };

  test('lasts for the fastest probe, and 300 ms more', async () => {
    const { outageMs } = await inject('loading', { probe: slow });
    expect(outageMs).toBeGreaterThan(1300);
    expect(outageMs).toBeLessThan(1400);
  });

  test.for<[string, StageOptions, unknown]>([
    [
      'the server sends no request',
      { probe: () => 0 },
      expect.stringMatching(/^not-decided: the probe is too slow, or/),
    ],
    ['a probe with own requests fails', { gate, probe: failsFirst }, ownRequest],
    ['such a probe has failed only before the fault', { gate, probe: failsBefore }, null],
  ])('when %s', async ([, options, miss]) => {
    expect(await inject('loading', options)).toMatchObject({ miss });
  });
});
