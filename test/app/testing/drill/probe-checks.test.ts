import { describe, expect, test } from 'vitest';
import { ProbeChecks } from '../../../../src/app/testing/drill/probe-checks.ts';
import { findEngine } from '../../../../src/engines/engines.ts';
import { describeStop, hang, onStage, request, stopOf, type Probe, type StageOptions } from './stage.ts';
import { after, elapse, nowMs } from './virtual-time.ts';

const from =
  (first: number, probe: Probe): Probe =>
  (stage, run) =>
    run.number >= first ? probe(stage, run) : request(stage);
const writesToOtherStore: Probe = (stage) => request({ ...stage, cluster: stage.otherStore! });

function warmUp(options: StageOptions, hasPassedBefore = false) {
  return onStage(options, async (stage) => {
    const stop = await stopOf(new ProbeChecks(stage).warmUp(hasPassedBefore, null));
    const { probes, holdMs, patienceMs } = stage.prober;
    const singles = probes.filter(({ burst }) => burst === null).length;
    return { stop, singles, inBursts: probes.length - singles, holdMs, patienceMs, tookMs: nowMs() };
  });
}

describe('before the fault', () => {
  test.for([
    [0, ', although a probe passed'],
    [7, ': probe 1 ended with exit 7'],
  ] as const)('no probe follows one that exits with %s without a connection', async ([exit, end]) => {
    const cluster = { hasConnected: async () => false, engine: findEngine('postgres') };
    expect(await warmUp({ probe: () => exit, cluster })).toMatchObject({
      stop: `unconnected: the server made no connection to the cluster${end}`,
      singles: 1,
      inBursts: 0,
    });
  });

  test.for([false, true])('a scenario of the second store needs the main one: %s', async (needsMainStore) => {
    const stop = await onStage({ store: 'second' }, (stage) => {
      Object.assign(stage.otherStore!, { hasConnected: async () => false, engine: findEngine('postgres') });
      return stopOf(new ProbeChecks({ ...stage, needsMainStore }).warmUp(false, null));
    });
    expect(String(stop).startsWith('unconnected')).toBe(needsMainStore);
  });

  test.for<[string, StageOptions, boolean?]>([
    ['fails without a fault: probe 1 ended with exit 7', { probe: () => 7 }],
    ['fails without a fault: probe 1 was still running after 30s', { probe: hang }],
    ['cannot be repeated: probe 1 ended with exit 7', { probe: () => 7 }, true],
    ['cannot be repeated: probe 2 ended with exit 7', { probe: from(2, () => 7) }],
    ['cannot be repeated 8 times at once: probe 12 ended with exit 7', { probe: from(9, () => 7) }],
    ['cannot be repeated 8 times at once: probe 9 was still running after 30s', { probe: from(9, hang) }],
    ['does not write: it passed, but the database took no write', { probe: from(3, () => 0) }],
    [
      'does not write: it passed, but the database took no write',
      { probe: writesToOtherStore, store: 'main' },
    ],
  ])('the probe %s', async ([reason, options, hasPassedBefore]) => {
    expect((await warmUp(options, hasPassedBefore)).stop).toBe(`bad-probe: the probe ${reason}`);
  });

  test.for<[string, StageOptions, object]>([
    ['three single probes and a burst of 8', {}, { singles: 3, inBursts: 8, holdMs: 300 }],
    ['a burst that fills its pool', { cluster: { use: { connections: 20 } } }, { inBursts: 20 }],
    ['a burst of at most 32', { cluster: { use: { connections: 50 } } }, { inBursts: 32 }],
    [
      'a shorter hold if its timeout ends the usual one',
      { probe: (stage) => Promise.race([request(stage), elapse(100).then(() => 1)]) },
      { inBursts: 16, holdMs: 20 },
    ],
    [
      'ten single probes if the log moves late, as it would after a heartbeat',
      { probe: (stage) => (after(200, () => request(stage)), 0) },
      { singles: 10 },
    ],
    [
      'twice the time of its slowest request as further patience',
      { probe: () => elapse(1300).then(() => 0), cluster: { writer: null } },
      { patienceMs: 3500 },
    ],
    [
      'no blame for a log that replab cannot read',
      { probe: () => 0, cluster: { writer: null } },
      { singles: 3 },
    ],
    ['to write to either store if the second one breaks', { probe: writesToOtherStore, store: 'second' }, {}],
  ])('a sound server gets %s', async ([, options, expected]) => {
    expect(await warmUp(options)).toMatchObject({ stop: null, ...expected });
  });

  test('the wait for a probe ends with its server', async () => {
    const probe: Probe = ({ server }) => (after(100, () => (server.exit = 1)), hang());
    expect(await warmUp({ probe })).toMatchObject({ tookMs: 100 });
  });

  test.for([
    [[], ['Error: status 500']],
    [['Error: status 500'], ['Error: status 500']],
    [['Error: no such table'], ['Error: no such table', 'Error: status 500']],
  ])(
    'the blame quotes the errors of the ready server, %j, and of the probe once',
    async ([logged, errors]) => {
      const checking = onStage({ probe: () => 1 }, (stage) => {
        stage.server.log('Error: at the start');
        const checks = new ProbeChecks(stage);
        for (const line of logged!) stage.server.log(line);
        return checks.warmUp(false, null);
      });
      await expect(checking).rejects.toMatchObject({ details: { errors } });
    },
  );
});

describe('a recovery', () => {
  const gaveUp = (exit: number) =>
    `not-decided: a probe gave up by itself with exit ${exit}, so its request may still hang`;
  const hides =
    'bad-probe: the probe hides errors or does not write: it passed while the database was out of reach';
  const worker = { server: { mayBeWorker: true } };

  test.for<[string, number, StageOptions, string | null]>([
    ['counts after an ordinary failure', 22, {}, null],
    ['does not count after the timeout of curl', 28, worker, gaveUp(28)],
    ['does not count after `timeout`', 124, {}, gaveUp(124)],
    ['counts after the `timeout` of the probe of a worker', 124, worker, null],
    ['does not count if the probe hides errors', 22, { probe: () => 0 }, hides],
    [
      'does not count if the probe hides them as slowly as before',
      22,
      { probe: () => elapse(2400).then(() => 0) },
      hides,
    ],
    [
      'counts if the probe needs only one of two stores',
      22,
      { probe: writesToOtherStore, store: 'second' },
      null,
    ],
    [
      'does not count if the probe passes without the server',
      22,
      { probe: async ({ cluster }) => ((await cluster.commit()) ? 0 : 1) },
      'bad-probe: the probe does not test the server: it also passes without it',
    ],
  ])('%s', async ([, exit, options, expected]) => {
    const sinceFault = [
      { number: 1, burst: null, fromMs: 0, toMs: 10, exit },
      { number: 2, burst: null, fromMs: 0, toMs: 2000, exit: 0 },
    ];
    const confirming = onStage(options, (stage) =>
      new ProbeChecks(stage).confirmRecovery(sinceFault, Infinity),
    );
    expect(await stopOf(confirming)).toBe(expected);
  });
});

test.for<[string, StageOptions, string | null]>([
  ['passes', {}, null],
  [
    'fails',
    { probe: () => 7 },
    'bad-probe: the probe cannot be repeated, even with a new server: probe 1 ended with exit 7',
  ],
  ['is not tried, because the server does not start', { server: { unready: 'ended with exit 1' } }, null],
])('with a new server, only a failure is blamed on the probe: it %s', async ([, options, expected]) => {
  expect(describeStop(await onStage(options, (stage) => new ProbeChecks(stage).tryNewServer()))).toBe(
    expected,
  );
});
