import { describe, expect, test } from 'vitest';
import { ScenarioTrial } from '../../../../src/app/testing/drill/scenario-trial.ts';
import { PossibleDamage, ScenarioStop } from '../../../../src/app/testing/drill/verdicts.ts';
import { hang, onStage, request, type Probe, type Stage, type StageOptions } from './stage.ts';
import { after, elapse, nowMs } from './virtual-time.ts';

interface TrialOptions extends StageOptions {
  /** The exit codes of `--verify`, in turn. */
  readonly verify?: readonly (number | null)[];
  readonly mayStayUp?: boolean;
  /** Runs with the first step of the fault. The default, a switchover, then takes 500 ms. */
  readonly atFault?: (stage: Stage) => unknown;
}

/** Gives the judgement of a whole trial, also if a stop has ended it. `--within` is 4 s. */
function judge({ verify, atFault, mayStayUp, ...options }: TrialOptions = {}) {
  return onStage(options, async (stage) => {
    const exits = [...(verify ?? [])];
    const runVerify = async () => ({ exit: exits.shift(), tookMs: 60_000, output: 'a\nb\n \nc\r\nd\n' });
    const progress = (line: string) => {
      if (['switchover', 'the nodes answer LOADING'].includes(line)) atFault?.(stage);
    };
    const trial = new ScenarioTrial({
      ...stage,
      idleRate: {},
      progress,
      mayStayUp,
      verify: verify ? runVerify : null,
    });
    const run = async () => {
      await trial.warmUp(false);
      return await trial.run();
    };
    const ended = await run().catch((error: unknown) => {
      if (error instanceof ScenarioStop) return error;
      throw error;
    });
    const judgement = ended instanceof ScenarioStop ? ended.toJudgement() : ended;
    return { ...judgement, ...trial.record, ended, stage, starts: stage.server.starts, endMs: nowMs() };
  });
}

/** The server does this from the failover until its restart. */
const afterFailover =
  (probe: Probe): Probe =>
  (stage, run) =>
    stage.cluster.position.epoch === '2@n2' && stage.server.starts === 1 ? probe(stage, run) : request(stage);
const fails = afterFailover(() => 1);
const hangs = afterFailover(hang);
const failsAndLogs = (line: string) => afterFailover(({ server }) => (server.log(line), 1));
const retriesLoading: Probe = async (stage) => {
  for (;;) if ((await request(stage)) === 0 || !stage.cluster.isLoading) return await request(stage);
};
const crashAfter = (ms: number) => (stage: Stage) => after(ms, () => (stage.server.exit = 1));
const waitingFor = (forMs: number) => ({ waiting: [{ forMs, isLogin: false, loss: null }] });
const worker = { mayBeWorker: true };

const recovered = 'recovered at once; 2 probes failed';
const stillFails = 'never recovered: probes still fail after 4s';
const leaks = 'the server still keeps 1 connection with an unanswered query after 4s; probes pass on others';

describe('the verdict', () => {
  test.for<[string, TrialOptions, unknown]>([
    ['a sound server', {}, recovered],
    ['an exit', { atFault: crashAfter(1000) }, 'crashed: the server ended with exit 1'],
    ['failing probes', { probe: fails }, stillFails],
    ['open probes', { probe: hangs }, expect.stringMatching(/^\d requests still hang after 4s$/)],
    [
      'a pool whose bad connection only a burst uses',
      { probe: afterFailover((stage, { burst, number }) => (burst === number ? 1 : request(stage))) },
      stillFails,
    ],
    [
      'a closed port under a wrapper',
      { probe: afterFailover(({ server }) => ((server.listens = false), 1)) },
      'crashed: the server no longer listens at its port',
    ],
    ['a query that waits while probes pass', { gate: waitingFor(100) }, leaks],
    ['an overdue query of a server', { probe: fails, gate: waitingFor(4001) }, stillFails],
    ['a young query of a worker', { probe: fails, gate: waitingFor(4000), server: worker }, stillFails],
    [
      'an overdue query of a worker',
      { probe: fails, gate: waitingFor(4001), server: worker },
      'the server still hangs after 4s, with an unanswered query on 1 connection',
    ],
    [
      'open probes of a worker',
      { probe: hangs, gate: waitingFor(4001), server: worker },
      expect.stringMatching(/^\d requests still hang after 4s$/),
    ],
    [
      'a server that hides the error that the fault has left',
      { probe: afterFailover(({ cluster }) => Number(cluster.isCut)) },
      'not decided: the probe does not write: it passed, but the database took no write',
    ],
    [
      'a probe that hides each error',
      { probe: (stage) => request(stage).then(() => 0) },
      expect.stringMatching(/^not decided: the probe hides errors .* out of reach$/),
    ],
    [
      'a recovery from a fault that has missed the server',
      { scenario: 'crash', closedPortsRefuse: false },
      'not decided: a closed port does not refuse connections on this system',
    ],
    [
      'a failure after such a fault',
      { scenario: 'crash', closedPortsRefuse: false, probe: fails },
      stillFails,
    ],
    [
      'a failed request in `loading`',
      { scenario: 'loading' },
      '2 requests failed during this brief fault; later ones pass',
    ],
    [
      'a retried request in `loading`',
      { scenario: 'loading', probe: retriesLoading },
      'recovered at once; no probe failed',
    ],
    [
      'a probe whose own request may have failed in `loading`',
      { scenario: 'loading', gate: { fromProbes: 1 } },
      'not decided: a probe failed, perhaps at its own request to the database',
    ],
  ])('on %s', async ([, options, summary]) => {
    expect(await judge(options)).toMatchObject({ summary });
  });

  test.for([null, { isOn: false, count: 0 }])(
    'on a closed port names the wrapper, with the restarter %j',
    async (restarter) => {
      const probe = afterFailover(({ server }) => ((server.listens = false), 1));
      expect((await judge({ probe, server: { restarter } })).notes).toEqual([
        expect.stringContaining('nodemon'),
      ]);
    },
  );

  test('waits for a probe that is still open, without new ones', async () => {
    const probe = afterFailover(async (stage, { number }) => {
      if (number === 15) await elapse(6000);
      return await request(stage);
    });
    const [quick, late] = [await judge(), await judge({ probe, withinMs: 10_000 })];
    expect(late.summary).toBe('recovered 6.0s after the switchover; 2 probes failed');
    // While it is open, the streak needs another probe in its place.
    expect(late.course!.probes).toHaveLength(quick.course!.probes.length + 1);
  });

  test('gives a waiting query until the deadline, with traffic', async () => {
    const closeAfter = (ms: number) => (stage: Stage) => after(ms, () => (stage.cluster.gate.waiting = []));
    const options = { gate: waitingFor(100), withinMs: 8000 };
    expect(await judge({ ...options, atFault: closeAfter(8000) })).toMatchObject({ verdict: 'recovered' });
    expect(await judge({ ...options, atFault: closeAfter(9000) })).toMatchObject({ verdict: 'hangs' });
  });

  test('needs a new streak after a failure among the last probes', async () => {
    const { length } = (await judge()).course!.probes;
    const probe: Probe = (stage, { number }) => (number === length ? 1 : request(stage));
    const { summary, course } = await judge({ probe, withinMs: 10_000 });
    expect(summary).toMatch(/^recovered 3\.\ds after the switchover; 3 probes failed$/);
    expect(course!.probes).toHaveLength(length + 10 + 2 * 8 + 3);
  });

  test('does not count the probes that the proxy has made fail before a freeze', async () => {
    const probe: Probe = (stage) => {
      const { gate } = stage.cluster;
      return gate.holds instanceof Object && gate.holdsBack('write') ? 1 : request(stage);
    };
    const { summary, course } = await judge({ scenario: 'freeze', probe });
    const pausedMs = course!.steps.find(({ text }) => text === 'pause n1')!.atMs;
    const failed = course!.probes.filter(({ exit }) => exit !== 0);
    expect(summary).toContain(`; ${failed.filter(({ toMs }) => toMs! >= pausedMs).length} probes failed`);
    expect(failed[0]!.toMs).toBeLessThan(pausedMs);
  });
});

describe('the course', () => {
  test.for<[string, TrialOptions, string[]]>([
    ['a recovery', {}, []],
    ['a crash', { atFault: crashAfter(1000) }, ['replab finds the server down']],
  ])('of %s has the steps of the fault', async ([, options, last]) => {
    const { course, endMs } = await judge(options);
    expect(course!.steps.map(({ text }) => text)).toEqual(['switchover', 'the clock starts', ...last]);
    expect(endMs - course!.steps[0]!.atMs).toBeLessThan(last.length > 0 ? 1300 : 5000);
  });

  test('ends before the checks that break the server on purpose', async () => {
    const { course, stage } = await judge();
    expect([course!.probes.at(-1)!.exit, stage.prober.probes.at(-1)!.exit]).toEqual([0, 1]);
  });

  test.for([
    ['switchover', 1],
    ['loading', 2],
  ] as const)(
    "of %s begins with a settled cluster, also after replab's own write if the traffic counts",
    async ([scenario, settles]) => {
      const { calls } = (await judge({ scenario })).stage.cluster;
      expect(calls.filter((call) => call === 'settle')).toHaveLength(settles + 1);
    },
  );
});

describe('before the fault', () => {
  test('a server that ends just after its probe has failed gets the blame, and there is no course', async () => {
    const probe: Probe = (stage) => (crashAfter(100)(stage), stage.server.log('Error: no config'), 1);
    expect(await judge({ probe })).toMatchObject({
      summary: 'not decided: the server ended with exit 1 before the fault',
      errors: ['Error: no config'],
      course: null,
      endMs: 100,
    });
  });

  test('a server that goes on leaves the blame with the probe', async () => {
    expect(await judge({ probe: () => 1 })).toMatchObject({ ended: { kind: 'bad-probe' } });
  });

  test('an error of replab is not blamed on the server', async () => {
    const readPosition = () => Promise.reject(new Error('no supervisor'));
    await expect(judge({ cluster: { readPosition }, server: { exit: 1 } })).rejects.toThrow('no supervisor');
  });
});

describe('a failure quotes', () => {
  const logsInOutage = ({ server }: Stage) => server.log('Error: in the outage');

  test.for<[string, TrialOptions, string[]]>([
    [
      "the server's error since the database is back",
      { probe: failsAndLogs('Error: later') },
      ['Error: later'],
    ],
    [
      "the probe's error rather than one of the outage",
      { probe: fails, atFault: logsInOutage },
      ['Error: status 500'],
    ],
    ['no error of an earlier probe for a hang', { probe: hangs, atFault: logsInOutage }, []],
    [
      'an error of the outage for a crash',
      { atFault: (stage) => (logsInOutage(stage), crashAfter(100)(stage)) },
      ['Error: in the outage'],
    ],
    [
      'an error of the outage for a failed request',
      { scenario: 'loading', atFault: logsInOutage },
      ['Error: in the outage'],
    ],
  ])('%s', async ([, options, errors]) => {
    expect(await judge(options)).toMatchObject({ errors });
  });
});

test.for([
  ['has no connection, and opens none', false, 0, 1, /^drop a broken connection/],
  ['keeps a connection', false, 1, 1, /^$/],
  ['still opens connections', false, 0, 2, /^$/],
  ['uses the addresses of nodes', true, 0, 1, /^$/],
] as const)(
  'the advice to reconnect needs evidence: the server %s',
  async ([, nodes, connections, opened, fix]) => {
    const atFault = ({ cluster }: Stage) =>
      after(2000, () => (cluster.connections = { opened, atOldLeader: 0 }));
    const probe = afterFailover(({ server }) => (server.log('timed out'), 1));
    expect((await judge({ probe, atFault, cluster: { use: { nodes, connections } } })).fix).toMatch(fix);
  },
);

describe('a second outage', () => {
  const again = 'not decided: the database failed again after the fault';
  const later = (change: (stage: Stage) => unknown) => (stage: Stage) => after(2000, () => change(stage));
  const refusesOwnWrites = later(({ cluster }) => (cluster.write = async () => null));
  const silent = async () => null;

  test.for<[string, TrialOptions, unknown]>([
    ['without writes excuses a failure', { probe: fails, atFault: refusesOwnWrites }, again],
    [
      'with a new leader excuses a failure',
      { probe: hangs, atFault: later(({ cluster }) => (cluster.position.epoch = '3@n3')) },
      again,
    ],
    [
      'of the other store excuses a failure',
      { probe: fails, store: 'main', atFault: later(({ otherStore }) => (otherStore!.writer = null)) },
      'not decided: the other store failed too',
    ],
    [
      'is not shown by an epoch that is unknown at the end',
      { probe: fails, atFault: later(({ cluster }) => (cluster.readPosition = silent)) },
      stillFails,
    ],
    [
      'is not shown by an epoch that was unknown at the return',
      {
        probe: fails,
        cluster: { readPosition: silent },
        atFault: later(({ cluster }) => (cluster.readPosition = async () => cluster.position)),
      },
      stillFails,
    ],
    ['does not take back a recovery', { atFault: refusesOwnWrites }, recovered],
    ['does not excuse a leak', { gate: waitingFor(100), atFault: refusesOwnWrites }, leaks],
    [
      'does not excuse a crash',
      { atFault: (stage) => (refusesOwnWrites(stage), crashAfter(2500)(stage)) },
      'crashed: the server ended with exit 1',
    ],
  ])('%s', async ([, options, summary]) => {
    expect(await judge(options)).toMatchObject({ summary });
  });
});

describe('a new server', () => {
  test.for<[string, TrialOptions, number]>([
    ['checks the probe after a failure', { probe: fails }, 2],
    ['checks it after the hang of a worker', { probe: fails, gate: waitingFor(4001), server: worker }, 2],
    ['is needless after a read-only error', { probe: failsAndLogs('Error: READONLY') }, 1],
    ['is needless after a hang', { probe: hangs }, 1],
  ])('%s', async ([, options, starts]) => {
    expect(await judge(options)).toMatchObject({ starts });
  });

  const usesNodes = { address: false, followers: false, nodes: true, connections: 1 };
  const needsN1: Probe = (stage) => (stage.cluster.writer === 'n2' ? 1 : request(stage));

  test('that passes only at the old leader has never recovered', async () => {
    expect(await judge({ probe: needsN1, cluster: { use: usesNodes } })).toMatchObject({
      summary: expect.stringMatching(/^never recovered: the server never gets past n1;/),
      stuckAt: 'n1',
    });
  });

  test.for<[string, TrialOptions]>([
    [
      'also at the old leader',
      {
        probe: (stage) => (stage.cluster.position.epoch === '2@n2' ? 1 : request(stage)),
        cluster: { use: usesNodes },
      },
    ],
    ['until a lock expires, in a server that knows no node', { probe: needsN1 }],
    [
      'while the old leader cannot return',
      { probe: needsN1, cluster: { use: usesNodes, restoreLeader: async () => false } },
    ],
    [
      'on a cluster that has to stay as it is',
      { probe: needsN1, cluster: { use: usesNodes }, mayStayUp: true },
    ],
  ])('that fails %s is a sign of lasting damage', async ([, options]) => {
    const { ended } = await judge(options);
    expect(ended).toBeInstanceOf(PossibleDamage);
    expect(ended).toMatchObject({ kind: 'bad-probe', judgement: { verdict: 'lasting-damage' } });
  });
});

test.for([
  [undefined, 'not-decided'],
  [20_000, 'recovered'],
] as const)(
  'a probe that passes after 16 s can hide an error, unless it has waited for --outage %s',
  async ([outageMs, verdict]) => {
    const probe: Probe = async (stage, { number }) =>
      number === 12 || stage.cluster.isCut ? elapse(16_000).then(() => 0) : request(stage);
    expect(await judge({ probe, outageMs, withinMs: 20_000 })).toMatchObject({ verdict });
  },
);

test.for<[(number | null)[], TrialOptions, object]>([
  [[0, 0], {}, { summary: `${recovered}; --verify passed` }],
  [
    [0, 3],
    {},
    { verdict: 'rejected', summary: expect.stringContaining('with exit 3'), errors: ['b', 'c', 'd'] },
  ],
  [[0, 3], { probe: fails }, { summary: stillFails }],
  [
    [3],
    {},
    {
      summary: 'not decided: before the fault, --verify ended with exit 3',
      fix: expect.stringMatching(/correct the command/),
      course: null,
    },
  ],
  [
    [0, null],
    {},
    {
      summary: 'not decided: after the recovery, --verify was still running after 1m',
      fix: 'give it more time with --timeout',
    },
  ],
])(
  '--verify runs before the fault, and again only after a recovery: exits %j with %o',
  async ([verify, options, expected]) => {
    expect(await judge({ ...options, verify })).toMatchObject(expected);
  },
);

describe('a server that goes on without its second store', () => {
  /** It swallows the errors of its cache, and avoids the cache for this time after the failover. */
  function cached(pauseMs: number): TrialOptions {
    let resumeMs = 0;
    return {
      store: 'second',
      withinMs: 8000,
      atFault: () => (resumeMs = nowMs() + 500 + pauseMs),
      async probe(stage) {
        if (nowMs() >= resumeMs) await stage.cluster.commit();
        return await request({ ...stage, cluster: stage.otherStore! });
      },
    };
  }

  test.for([
    [0, /^recovered at once; no probe failed$/],
    [6000, /^recovered 6\.\ds after the switchover; no probe failed$/],
    [
      Infinity,
      /^never recovered: probes pass, but after 8s this still fails or is not sent: a write at the leader$/,
    ],
  ] as const)('has recovered only when it uses it again, after %d ms', async ([pauseMs, summary]) => {
    expect((await judge(cached(pauseMs))).summary).toMatch(summary);
  });

  test('has recovered if the check that finds its use begins after the deadline', async () => {
    expect(await judge({ ...cached(0), withinMs: 1000 })).toMatchObject({ verdict: 'recovered' });
  });

  test('is not decided while it keeps a connection that got READONLY', async () => {
    expect((await judge({ ...cached(0), gate: { readOnly: 1 } })).summary).toMatch(
      /^not decided: .* got READONLY$/,
    );
  });
});

describe('a replay without the fault', () => {
  const original = [
    { number: 5, burst: null, fromMs: 100 },
    { number: 6, burst: 6, fromMs: 1000 },
    { number: 7, burst: 6, fromMs: 1000 },
    { number: 8, burst: null, fromMs: 2000 },
  ];
  const replay = (options: StageOptions) =>
    onStage(options, async (stage) => ({
      hasPassed: await new ScenarioTrial({ ...stage, idleRate: {}, verify: null }).replay(original),
      starts: stage.prober.probes.map(({ fromMs }) => fromMs),
      calls: stage.cluster.calls,
    }));
  const at =
    (only: number, probe: Probe): Probe =>
    (stage, run) =>
      run.number === only ? probe(stage, run) : request(stage);

  test('starts the probes and bursts at their times, and one more with a new server when all have ended', async () => {
    expect(await replay({ probe: at(4, () => elapse(500).then(() => 0)) })).toEqual({
      hasPassed: true,
      starts: [100, 1000, 1000, 2000, 2500],
      calls: ['hold clients'],
    });
  });

  test.for<[string, StageOptions, number]>([
    ['an early probe fails', { probe: at(1, () => 1) }, 1],
    ['the probe of the new server fails', { probe: at(5, () => 1) }, 5],
    ['the new server does not start', { server: { unready: 'ended with exit 1' } }, 4],
  ])('fails if %s', async ([, options, length]) => {
    expect(await replay(options)).toMatchObject({ hasPassed: false, starts: { length } });
  });
});

describe('--restart', () => {
  const restartsEvery = (ms: number, times: number) => ({
    server: { restarter: { isOn: false, count: 0 } },
    async atFault({ server: { restarter } }: Stage) {
      for (let done = 0; done < times && restarter!.isOn; done += 1) {
        restarter!.count += 1;
        await elapse(ms);
      }
    },
  });

  test('counts the exits of a server that then recovers, and is off after the verdict', async () => {
    const done = await judge(restartsEvery(100, 2));
    expect(done).toMatchObject({ verdict: 'recovered', restarts: 2 });
    expect(done.stage.server.restarter!.isOn).toBe(false);
  });

  test('fails a server that exits again and again, although each probe passes', async () => {
    expect(await judge(restartsEvery(1000, 100))).toMatchObject({ verdict: 'never-recovered' });
  });
});

describe('a busy loop', () => {
  /** The server sends requests for this time, or until it is stopped. */
  const spins =
    (forMs: number, writes: boolean, perSecond = 500) =>
    async ({ server, cluster }: Stage) => {
      const [endMs, { starts }] = [nowMs() + forMs, server];
      for (; nowMs() < endMs && server.isUp && server.starts === starts; await elapse(20)) {
        cluster.gate.requests += perSecond / 50;
        if (writes) cluster.position.index += 2;
      }
    };
  /** Each server begins its loop this long after its first probe, with or without a fault. */
  const startsLate = (delayMs: number, perSecond: number): Probe => {
    let starts = 0;
    return (stage) => {
      if (stage.server.starts > starts) after(delayMs, () => spins(Infinity, false, perSecond)(stage));
      starts = stage.server.starts;
      return request(stage);
    };
  };
  const passes = { verdict: 'recovered', notes: [] };
  const isOpen = (reason: string) => ({ verdict: 'not-decided', summary: expect.stringContaining(reason) });

  test.for<[string, TrialOptions, object]>([
    [
      'fails',
      { atFault: spins(Infinity, false) },
      {
        summary:
          'busy loop: without probes, the server sends 500 requests per second, and sent 0 before the fault',
      },
    ],
    ['is none if it ends in time', { atFault: spins(6000, false) }, passes],
    ['may be a backlog if the log grows', { atFault: spins(Infinity, true) }, isOpen('it also writes')],
    ['may be a poller if it is slow', { atFault: spins(Infinity, false, 50) }, isOpen('a poller')],
    [
      'fails even then if the user names the check',
      { checks: ['busy-loop'], atFault: spins(Infinity, false, 50) },
      { verdict: 'busy-loop' },
    ],
    [
      'fails although the log has a heartbeat',
      {
        atFault: spins(Infinity, false),
        cluster: { readPosition: async () => ({ epoch: '1@n1', index: Math.floor(nowMs() / 10) }) },
      },
      { verdict: 'busy-loop' },
    ],
    [
      'is not decided without the log',
      { atFault: spins(Infinity, false), cluster: { readPosition: async () => null } },
      isOpen('cannot see whether it writes'),
    ],
    [
      'fails beside healthy pollers, although it does not multiply their rate by ten',
      { probe: startsLate(0, 100), atFault: spins(Infinity, false, 300) },
      { verdict: 'busy-loop' },
    ],
    ['is none if the server was as busy before', { probe: startsLate(0, 500) }, { ...passes, starts: 1 }],
    [
      'is none if each server starts a poller late',
      { probe: startsLate(3000, 50) },
      { ...passes, starts: 2 },
    ],
    ['is not decided if a new server spins too', { probe: startsLate(3000, 500) }, isOpen('a new server')],
  ])('%s', async ([, options, expected]) => {
    expect(await judge(options)).toMatchObject(expected);
  });

  // These offsets put the bursts at each phase of the samples.
  const offsets = [0, 250, 500, 750, 1000, 1250, 1500, 1750];

  test.for([
    ['a loop that only reads', false, 'busy-loop'],
    ['a backlog', true, 'not-decided'],
  ] as const)("Sentinel's bursts in the log do not change the verdict on %s", async ([, writes, verdict]) => {
    for (const aheadMs of offsets) {
      const probe: Probe = (stage, { number }) => {
        const { position } = stage.cluster;
        if (number === 1) void repeat(aheadMs, 2000, () => (position.index += 120));
        return request(stage);
      };
      expect(await judge({ probe, atFault: spins(Infinity, writes) })).toMatchObject({ verdict });
    }
  });

  test.for([300, 1100, 2000])(
    'a poller that sends a burst every %i ms needs no control run',
    async (periodMs) => {
      for (const aheadMs of offsets) {
        const probe: Probe = (stage, { number }) => {
          if (number === 1)
            void repeat(aheadMs % periodMs, periodMs, () => (stage.cluster.gate.requests += 200));
          return request(stage);
        };
        expect(await judge({ probe })).toMatchObject({ ...passes, starts: 1 });
      }
    },
  );

  /** Runs `work` once in each period of the first minute. The first period is shorter by `aheadMs`. */
  async function repeat(aheadMs: number, periodMs: number, work: () => unknown) {
    for (await elapse(periodMs - aheadMs); nowMs() < 60_000; await elapse(periodMs)) work();
  }
});

test('a retry loop at the old leader is named, and gets no advice to wait longer', async () => {
  expect(await judge({ probe: hangs, cluster: { isOldLeaderBusiest: async () => true } })).toMatchObject({
    verdict: 'hangs',
    summary: expect.stringMatching(/; the server keeps sending to the old leader n1$/),
    fix: expect.stringContaining('look for the leader again'),
    notes: [],
  });
});

describe('--check failed-reads', () => {
  const scenario = 'follower-dies';
  const checks = ['failed-reads'];
  /** It fails only without its server or without the whole database. */
  const fallsBack: Probe = async (stage) => {
    await request(stage);
    return stage.server.isUp && !stage.cluster.isCut ? 0 : 1;
  };
  const failsWhilePaused: Probe = (stage, run) =>
    stage.cluster.calls.at(-1) === 'pause n2 n3' ? 1 : fallsBack(stage, run);
  const failsWhileHeld: Probe = (stage, run) =>
    stage.cluster.gate.holds === 'all' ? fallsBack(stage, run) : request(stage);

  test.for<[string, TrialOptions, object]>([
    ['counts a held query', { checks, probe: failsWhileHeld }, { verdict: 'failed-reads' }],
    ['counts the freeze', { checks, probe: failsWhilePaused }, { verdict: 'failed-reads' }],
    ['passes a fallback', { checks, probe: fallsBack }, { verdict: 'recovered', notes: [] }],
    [
      'does not blame reads where writes need a follower',
      { checks, probe: failsWhilePaused, cluster: { isAsynchronous: false } },
      { verdict: 'not-decided' },
    ],
    [
      'is named in a note',
      { probe: failsWhileHeld },
      {
        verdict: 'recovered',
        notes: [
          '1 probe failed although only followers were down; --check failed-reads makes that a failure',
        ],
      },
    ],
  ])('%s', async ([, options, expected]) => {
    expect(await judge({ scenario, ...options })).toMatchObject(expected);
  });
});

test.for<[string, TrialOptions, object]>([
  [
    'fails',
    { checks: ['lost-writes'] },
    { verdict: 'lost-writes', summary: 'the new leader lacks 41 acknowledged writes' },
  ],
  [
    'is a note',
    {},
    { verdict: 'recovered', notes: expect.arrayContaining([expect.stringContaining('--check lost-writes')]) },
  ],
])('a loss of writes %s', async ([, options, expected]) => {
  const cluster = { drops: { yes: 41 } };
  expect(await judge({ scenario: 'lost-writes', cluster, ...options })).toMatchObject(expected);
});
