import { describe, expect, test } from 'vitest';
import { QueryHolder } from '../../../../src/app/testing/drill/hold-queries.ts';
import { hang, onStage, type Probe, type Stage, type StageOptions } from './stage.ts';
import { after, elapse, nowMs } from './virtual-time.ts';

/** A server that sends a query for each letter, and gives a held one up after its timeout. In silence it logs in anew. */
const sends =
  (kinds: string, timeoutMs = 1000): Probe =>
  async ({ cluster: { gate } }) => {
    await elapse(10);
    const isHeld = (gate.holds === 'all' ? ['login'] : [...kinds]).some((kind) => gate.holdsBack(kind));
    if (isHeld) await elapse(timeoutMs);
    return isHeld ? 1 : 0;
  };

/** The first probe sends the query `a`, and the later ones do as `probe`, except that they can log in. */
const afterFirst =
  (probe: Probe): Probe =>
  (stage, run) =>
    (run.number === 1 || stage.cluster.gate.holds === 'all' ? sends('a') : probe)(stage, run);

const crash = (stage: Stage, ms: number) => after(ms, () => (stage.server.exit = 1));

describe('the samples of the requests', () => {
  const takeSamples = (options: StageOptions, prepare = (_stage: Stage) => {}) =>
    onStage(options, async (stage) => {
      prepare(stage);
      const samples = await new QueryHolder(stage, ['n1']).takeSamples();
      return samples && [samples.idle, ...samples.probes].map((kinds) => kinds.join(''));
    });
  const slowly =
    (tookMs: number): Probe =>
    async ({ cluster: { gate } }) => {
      gate.holdsBack('a');
      await elapse(tookMs);
      gate.holdsBack('b');
      return 0;
    };

  test.for([
    [6, 20],
    [3, 1000],
    [2, 3500],
  ] as const)('come from %i whole probes if each takes %i ms', async ([count, tookMs]) => {
    expect(await takeSamples({ probe: slowly(tookMs) })).toEqual(['', ...Array<string>(count).fill('ab')]);
  });

  test('skip the probes that a cache answers', async () => {
    const probe: Probe = (stage, run) => (run.number % 2 === 1 ? 0 : sends('a')(stage, run));
    expect(await takeSamples({ probe })).toEqual(['', 'a', 'a', 'a', 'a', 'a', 'a']);
  });

  test('are null if the server sends nothing', async () => {
    expect(await takeSamples({ probe: () => 0 })).toBeNull();
  });

  test.for([
    [false, 'p'],
    [true, 'pq'],
  ] as const)('wait longer for the loop of a worker: %s', async ([mayBeWorker, idle]) => {
    const samples = await takeSamples(
      { probe: sends('a'), server: { mayBeWorker } },
      ({ cluster: { gate } }) => {
        after(100, () => gate.holdsBack('p'));
        after(1400, () => gate.holdsBack('q'));
      },
    );
    expect(samples![0]).toBe(idle);
  });
});

/** `sampled` has the queries of two probes and of the idle server. A wait for a timeout lasts at most 10 s. */
function holdEach(sampled: string, options: StageOptions, prepare = (_stage: Stage) => {}) {
  const [first = [], second = [], idle = []] = sampled.split(' ').map((kinds) => [...kinds]);
  return onStage({ withinMs: 10_000, ...options }, async (stage) => {
    prepare(stage);
    const miss = await new QueryHolder(stage, ['n1']).holdEachQuery({ idle, probes: [first, second] });
    return {
      rules: stage.cluster.gate.rules.join(', '),
      miss,
      probes: stage.prober.probes.length,
      tookMs: nowMs(),
    };
  });
}

const blocked =
  'probes did not pass again within 10s after the proxy had held a query, so later queries are untested';
const notResumed = expect.stringMatching(/^the server did not resume its requests within 10s/);

describe('the proxy holds', () => {
  test('the second query too if each error changes the kinds of both', async () => {
    const held: string[] = [];
    const probe: Probe = async ({ cluster: { gate } }) => {
      await elapse(10);
      const kinds = held.length === 0 ? ['a', 'b'] : [`a${held.length}`, `b${held.length}`];
      const hit = (gate.holds === 'all' ? ['login'] : kinds).find((kind) => gate.holdsBack(kind));
      if (hit !== undefined) held.push(hit);
      return hit === undefined ? 0 : 1;
    };
    await holdEach('ab ab', { probe });
    expect(held).toEqual(['a', 'a1', 'b2', 'login']);
  });

  test.for<[string, string, StageOptions, string, unknown]>([
    [
      'each query once, and then all',
      'ab ab',
      { probe: sends('ab') },
      'a#1 at 0s, b#1 at 0s, all at 0s',
      null,
    ],
    [
      'a changing query by its position',
      'ax ay',
      { probe: sends('az') },
      'a#1 at 0s, other#1 at 0s, all at 0s',
      null,
    ],
    [
      'for 3 s a query that no longer comes',
      'a a',
      { probe: sends('') },
      'a#1 at 0s, other#1 at 3s, all at 6s',
      null,
    ],
    [
      'for the whole wait a usual query to the second store, which has to come',
      'a a',
      { probe: sends(''), store: 'second' },
      'a#1 at 0s, all at 10s',
      notResumed,
    ],
    [
      'for 3 s a changing query to the second store',
      'x y',
      { probe: sends(''), store: 'second' },
      'other#1 at 0s, all at 3s',
      null,
    ],
    [
      'three times a query that failing probes do not reach',
      'a a',
      { probe: () => 1, gate: { logins: 1 } },
      'a#1 at 0s, a#1 at 3s, a#1 at 6s, all at 9s',
      blocked,
    ],
    [
      'all old connections once a probe hangs, so that a watchdog fires',
      'ab ab',
      { probe: afterFirst(hang) },
      'a#1 at 0s, old at 1s, all at 10s',
      blocked,
    ],
    [
      'all old connections after half of the wait if probes fail',
      'ax ay',
      { probe: afterFirst(() => elapse(1000).then(() => 1)) },
      'a#1 at 0s, old at 5s, all at 10s',
      blocked,
    ],
    [
      'no further query if the last one blocks the server',
      'a a',
      { probe: afterFirst(hang) },
      'a#1 at 0s, all at 0s',
      null,
    ],
  ])('%s', async ([, sampled, options, rules, miss]) => {
    expect(await holdEach(sampled, options)).toMatchObject({ rules, miss });
  });

  test('no query after a crash', async () => {
    const held = await holdEach('ab ab', { probe: afterFirst(hang) }, (stage) => crash(stage, 1000));
    expect(held).toMatchObject({ rules: 'a#1 at 0s, all at 1s', miss: blocked, probes: 2 });
  });

  test('no query for longer than the server runs, although its probes end at once', async () => {
    const held = await holdEach('ab ab', { probe: afterFirst(() => 1) }, (stage) => crash(stage, 1000));
    expect(held).toMatchObject({ rules: 'a#1 at 0s, all at 1s', miss: blocked });
  });
});

describe('with packet loss, the proxy', () => {
  const lossy = (keepaliveMs: number | null, probe = sends('a')) => ({
    probe,
    cluster: { dropsPackets: true },
    gate: { keepaliveMs },
  });
  const twice = 'a#1 at 0s, unacknowledged at 0s';
  const atSecondMoment =
    (probe: Probe): Probe =>
    (stage, run) => {
      const { holds } = stage.cluster.gate;
      return (
        holds === 'unacknowledged' && run.number === 3 ? probe : sends(holds === 'unacknowledged' ? '' : 'a')
      )(stage, run);
    };

  test.for<[string, StageOptions, string, string | null]>([
    ['holds a query once without keepalive', lossy(null), 'a#1 at 0s, all at 0s', null],
    ['holds it once if keepalive takes over five waits', lossy(50_001), 'a#1 at 0s, all at 0s', null],
    [
      'holds it at both moments with keepalive',
      lossy(50_000, sends('a', 5000)),
      `${twice}, none at 0s, all at 0s`,
      null,
    ],
    [
      'takes a failed probe for the second moment',
      lossy(
        2000,
        atSecondMoment(() => 1),
      ),
      `${twice}, none at 0s, all at 0s`,
      null,
    ],
    [
      'waits 3 s for the second moment',
      lossy(
        2000,
        atSecondMoment(() => 0),
      ),
      `${twice}, none at 3s, all at 3s`,
      null,
    ],
    [
      'needs a new connection after the last query',
      lossy(null, afterFirst(hang)),
      'a#1 at 0s, old at 1s, all at 10s',
      blocked,
    ],
    [
      'needs one before the second moment',
      lossy(2000, afterFirst(hang)),
      'a#1 at 0s, old at 1s, all at 10s',
      blocked,
    ],
  ])('%s', async ([, options, rules, miss]) => {
    expect(await holdEach('a a', options)).toMatchObject({ rules, miss });
  });

  test.for([
    ['keepalive has ended its query, and it polls again', 2000, 4000, Infinity, 4],
    ['it polls again, if keepalive is too slow to wait for', 60_000, 1000, Infinity, 1],
    ['6 s after keepalive, if it polls no more', 2000, Infinity, Infinity, 8],
    ['the server crashes', 2000, Infinity, 1000, 1],
  ] as const)(
    'waits for a loop of the server until %s',
    async ([, keepaliveMs, pollMs, crashMs, seconds]) => {
      // The loop sends the same query as the probes.
      const { rules } = await holdEach('a a a', lossy(2000), (stage) => {
        const { gate } = stage.cluster;
        gate.waiting = [{ forMs: 0, isLogin: false, loss: { isAcknowledged: true, keepaliveMs } }];
        after(2000, () => (gate.waiting = []));
        after(pollMs, () => gate.holdsBack('a'));
        crash(stage, crashMs);
      });
      expect(rules).toBe(`${twice}, none at 0s, all at ${seconds}s`);
    },
  );
});

describe('in silence', () => {
  const noLogin =
    'the server opened no connection during 10s of silence, so its timeout to connect is untested';

  test('each probe takes one connection of the pool, until the server opens a new one', async () => {
    const probe: Probe = async ({ cluster }, { number }) => {
      await elapse(200);
      cluster.gate.holdsBack(number > 3 ? 'login' : 'a');
      return await hang();
    };
    expect(await holdEach('', { probe })).toMatchObject({ miss: null, probes: 4, tookMs: 800 });
  });

  test.for<[string, Probe, number]>([
    ['after a pause if they end at once', () => 1, 84],
    ['after the patience if they hang', hang, 7],
  ])('probes that open no connection follow each other %s', async ([, probe, probes]) => {
    expect(await holdEach('', { probe })).toMatchObject({ miss: noLogin, probes });
  });

  test('a crash ends the wait', async () => {
    expect(await holdEach('', { probe: hang }, (stage) => crash(stage, 1000))).toMatchObject({
      miss: noLogin,
      probes: 1,
    });
  });
});

test.for([
  ['a size that no probe causes', 9, true],
  ['the size of a request of the probes', 1, false],
  ['several sizes', null, false],
] as const)(
  'only a connection with one idle request is a heartbeat: %s',
  async ([, heartbeatBytes, expected]) => {
    const isHeartbeat = await onStage(
      { probe: sends('a'), cluster: { allowsHungHeartbeats: true } },
      async (stage) => {
        const holder = new QueryHolder(stage, ['n1']);
        await holder.takeSamples();
        return holder.isHeartbeat({ forMs: 0, isLogin: false, heartbeatBytes, loss: null });
      },
    );
    expect(isHeartbeat).toBe(expected);
  },
);

test('with --restart, no further query is held while one still waits, because a restart would cure it', async () => {
  const options = { probe: sends('ab'), server: { restarter: { isOn: true, count: 0 } } };
  const { miss, rules } = await onStage(options, async (stage) => {
    const holder = new QueryHolder(stage, ['n1']);
    const samples = await holder.takeSamples();
    stage.cluster.gate.waiting = [{ forMs: 0, isLogin: false, heartbeatBytes: null, loss: null }];
    return { miss: await holder.holdEachQuery(samples!), rules: stage.cluster.gate.rules.join() };
  });
  expect(miss).toMatch(/^the server neither gave up nor exited within 4s/);
  expect([rules.includes('a#1'), rules.includes('b#1')]).toEqual([true, false]);
});

test('with --restart, a query that was held in the silence gets the whole time for its timeout', async () => {
  // The held query blocks all probes for most of --within, and another one waits beyond it.
  const probe: Probe = async (stage, run) => {
    const exit = await sends('a')(stage, run);
    if (stage.cluster.gate.rules.join().includes('a#1')) await elapse(Math.max(0, 3500 - nowMs()));
    return exit;
  };
  const options = { probe, server: { restarter: { isOn: true, count: 0 } } };
  const miss = await onStage(options, async (stage) => {
    const holder = new QueryHolder(stage, ['n1']);
    const samples = await holder.takeSamples();
    stage.cluster.gate.waiting = [{ forMs: 0, isLogin: false, heartbeatBytes: null, loss: null }];
    after(5000, () => (stage.cluster.gate.waiting = []));
    return await holder.holdEachQuery(samples!);
  });
  expect(miss).toBeNull();
});
