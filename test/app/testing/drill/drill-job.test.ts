import { afterEach, describe, expect, test, vi } from 'vitest';
import { OpenClusters } from '../../../../src/app/testing/drill/cluster-stores.ts';
import { DrillJob } from '../../../../src/app/testing/drill/drill-job.ts';
import { DrilledCluster } from '../../../../src/app/testing/drill/drilled-cluster.ts';
import { ProbeChecks } from '../../../../src/app/testing/drill/probe-checks.ts';
import { Prober } from '../../../../src/app/testing/drill/prober.ts';
import { ScenarioTrial } from '../../../../src/app/testing/drill/scenario-trial.ts';
import { PossibleDamage, ScenarioStop } from '../../../../src/app/testing/drill/verdicts.ts';
import { UserServer } from '../../../../src/app/testing/program/user-server.ts';
import { ReplabError } from '../../../../src/cluster/control/errors/errors.ts';
import { tempDir } from '../../../support/until.ts';
import { fakeContext } from '../fake-context.ts';
import { inVirtualTime } from './virtual-time.ts';

/** What happens with one new server. */
interface Trial {
  readonly atStart?: Error;
  /** The exit code of a server that ends after its start. */
  readonly exit?: number;
  readonly hasPassed?: boolean;
  readonly use?: object;
  readonly atWarmUp?: Error;
  readonly outcome?: object | boolean;
  readonly hasFault?: boolean;
  readonly stallMs?: number;
}

const judged = (verdict: string): Trial => ({ outcome: { verdict, summary: verdict } });
const badProbe = new ScenarioStop('bad-probe', 'bad');
const recovers = judged('recovered');
const crashes = judged('crashed');
const stopsEarly: Trial = { atWarmUp: badProbe, hasFault: false };
const stopsLate: Trial = { outcome: new ScenarioStop('not-decided', 'late') };
const doesNotApply: Trial = { outcome: new ScenarioStop('does-not-apply', 'no'), hasFault: false };
const doesNotStart: Trial = { atStart: new ReplabError('serve-failed', { reason: 'ended', advice: '' }) };
const damages: Trial = {
  outcome: new PossibleDamage(badProbe, { verdict: 'lasting-damage', summary: 'lasting damage' }),
};

const dir = tempDir();
afterEach(() => void vi.restoreAllMocks());

/** Runs tasks such as `crash`, or `1:crash` for the second store. Each new server takes the next of `trials`. */
async function runJob(tasks: string, trials: readonly Trial[], options: object = {}) {
  const log: string[] = [];
  const warnings: string[] = [];
  const waiting = [...trials];
  let [trial, wallMs]: [Trial, number] = [{}, 0];
  const play = async (name: string) => {
    log.push(name);
    wallMs += trial.stallMs ?? 0;
    if (trial.outcome instanceof Error) throw trial.outcome;
    return trial.outcome;
  };
  vi.spyOn(Date, 'now').mockImplementation(() => wallMs);
  const prepare = vi
    .spyOn(DrilledCluster, 'prepare')
    .mockClear()
    .mockImplementation(async () => ({
      readUse: async () => ({ address: true, followers: true, ...trial.use }),
    }));
  vi.spyOn(UserServer.prototype, 'findCrash').mockResolvedValue(null);
  vi.spyOn(UserServer.prototype, 'require').mockImplementation(async function (this: UserServer) {
    log.push('start');
    trial = waiting.shift()!;
    this.exit = trial.exit ?? null;
    if (trial.atStart) throw trial.atStart;
  });
  vi.spyOn(Prober.prototype, 'hasPassedSince').mockImplementation(() => trial.hasPassed === true);
  const warmUp = vi
    .spyOn(ProbeChecks.prototype, 'warmUp')
    .mockClear()
    .mockImplementation(async () => {
      if (trial.atWarmUp) throw trial.atWarmUp;
    });
  vi.spyOn(ScenarioTrial.prototype, 'run').mockImplementation(() => play('fault'));
  vi.spyOn(ScenarioTrial.prototype, 'replay').mockImplementation(() => play('replay'));
  vi.spyOn(ScenarioTrial.prototype, 'record', 'get').mockImplementation(() => ({
    output: '',
    course: trial.hasFault === false ? null : { probes: [] },
  }));

  const request = async (method: string) => method === 'reset' && log.push('reset');
  const stores = tasks.includes(':') ? 2 : 1;
  const parts = {
    context: fakeContext(),
    program: { guard: { explainClosedPorts() {} } },
    options: { 'leave-up': false, only: [], check: ['none'], verify: null, ready: null, ...options },
    series: { buildSetting: () => ({ variables: {}, dir }) },
    result: { warnings },
    has: Array.from({ length: stores }, () => ({ loading: false })),
  };
  const connections = Array.from({ length: stores }, () => ({ dir, request }));
  const job = new DrillJob(
    parts,
    0,
    new OpenClusters({ buildEnv: async () => ({}) }, connections),
    new AbortController().signal,
  );
  const judgements = await inVirtualTime(async () => {
    const done = [];
    for (const task of tasks.split(' ')) {
      const { outcome } = await job.run({
        scenario: task.replace('1:', ''),
        storeIndex: Number(task.startsWith('1:')),
      });
      done.push(outcome instanceof ScenarioStop ? outcome.toJudgement() : outcome);
    }
    return done;
  });
  return {
    ...judgements.at(-1)!,
    log: log.join(' '),
    warnings,
    plans: prepare.mock.calls.map(
      ([, { addresses, isWarm }]) => `${addresses.join()}${isWarm ? ' warm' : ''}`,
    ),
    hadPassed: warmUp.mock.calls.map(([hasPassedBefore]) => hasPassedBefore),
  };
}

describe('a scenario that cannot begin', () => {
  test.for<[string, string, Trial, Trial, object?]>([
    ['a failure', 'crash', crashes, stopsEarly],
    ['a failure, if the server does not start', 'crash', crashes, doesNotStart],
    ['lost writes', 'lost-writes', recovers, stopsEarly],
    ['a fault with --verify', 'crash', recovers, stopsEarly, { verify: 'true' }],
  ])('is repeated with fresh data after %s', async ([, scenario, first, second, options]) => {
    expect(await runJob(`${scenario} restart`, [first, second, recovers], options)).toMatchObject({
      verdict: 'recovered',
      log: 'start fault start reset start fault',
      warnings: [
        'replab reset the data, because the scenario restart could not begin with what earlier ones had left.',
      ],
    });
  });

  test.for<[string, string, Trial, object?]>([
    ['after a recovery', 'crash', recovers],
    ['after an undecided fault', 'crash', stopsLate],
    ['after lost-writes without a fault', 'lost-writes', doesNotApply],
    ['with --leave-up', 'crash', crashes, { 'leave-up': true }],
  ])('keeps the data %s', async ([, scenario, first, options]) => {
    expect(await runJob(`${scenario} restart`, [first, stopsEarly], options)).toMatchObject({
      summary: 'not decided: bad',
      log: 'start fault start',
    });
  });

  test('resets the data only once for one failure', async () => {
    const { log } = await runJob('crash restart vanish', [crashes, stopsEarly, recovers, stopsEarly]);
    expect(log).toBe('start fault start reset start fault start');
  });

  test.for<[string, Trial[], string]>([
    ['a server that does not start on sound data', [recovers, doesNotStart], 'serve-failed'],
    [
      'another error after a failure',
      [crashes, { atStart: new ReplabError('stopping') }, recovers],
      'stopping',
    ],
    [
      'a worker that ends before a probe has passed',
      [recovers, { ...stopsEarly, exit: 3 }],
      'with exit 3 before a probe',
    ],
  ])('ends the drill for %s', async ([, trials, message]) => {
    await expect(runJob('crash restart', trials)).rejects.toThrow(message);
  });

  test('is only undecided if the server ends after a probe has passed', async () => {
    expect(await runJob('crash', [{ ...stopsEarly, exit: 3, hasPassed: true }])).toMatchObject({
      verdict: 'not-decided',
    });
  });
});

test.for<[string, Trial]>([
  ['recovers', recovers],
  ['is undecided after its fault', stopsLate],
  ['does not apply', doesNotApply],
])('the data of a failure stay for a scenario that %s', async ([, second]) => {
  expect(await runJob('crash restart', [crashes, second])).toMatchObject({
    log: 'start fault start fault',
    warnings: [],
  });
});

describe('lasting damage', () => {
  test('is the verdict if the fault does it again, and the same probes pass without the fault', async () => {
    expect(await runJob('crash', [damages, damages, { outcome: true }])).toMatchObject({
      verdict: 'lasting-damage',
      log: 'start fault reset start fault reset start replay',
    });
  });

  test.for<[string, Trial[], string, object?]>([
    ['--leave-up forbids a reset', [], 'without --leave-up, replab resets them', { 'leave-up': true }],
    ['the probe fails on fresh data', [stopsEarly], 'the probe fails after a reset too'],
    ['the server does not start on fresh data', [doesNotStart], 'the probe fails after a reset too'],
    ['the server recovers the second time', [recovers], 'that did not happen when the scenario ran again'],
    [
      'the probes fail without a fault',
      [damages, { outcome: false }],
      'the same probes also failed without a fault',
    ],
  ])('stays a doubt if %s', async ([, later, note, options]) => {
    expect(await runJob('crash', [damages, ...later], options)).toMatchObject({
      summary: 'not decided: bad',
      notes: [expect.stringContaining(note)],
    });
  });

  test('does not hide an error during its check', async () => {
    await expect(runJob('crash', [damages, { atStart: new ReplabError('stopping') }])).rejects.toThrow(
      'stopping',
    );
  });
});

test.for<[number[], string, string[]]>([
  [[1999], 'crashed', []],
  [[2000, 0], 'crashed', ['replab repeated crash, because the machine stood still for 2.0s.']],
  [[2000, 3000], 'not decided: the machine stood still for 3.0s', [expect.any(String)]],
])(
  'a scenario is repeated once if the machine stands still for 2 s: %j',
  async ([stalls, summary, warnings]) => {
    const trials = stalls.map((stallMs) => ({ ...crashes, stallMs }));
    expect(await runJob('crash', trials)).toMatchObject({ summary, warnings });
  },
);

describe('a scenario', () => {
  const using = (use: object): Trial => ({ ...recovers, use });
  const noFollower = using({ followers: false });

  test.for<[string, Trial[], string, string]>([
    [
      'stale-dns',
      [using({ address: false })],
      'the program finds the leader without the cluster address',
      'start',
    ],
    ['follower-dies', [noFollower], 'the program reads at no follower', 'start'],
    ['crash follower-dies', [noFollower], 'the program reads at no follower', 'start fault'],
    ['loading', [], 'this engine never answers LOADING', ''],
    ['1:lost-writes', [recovers], 'the probe does not make the server write to this store', 'start'],
  ])(
    'does not apply without what it needs, and starts no server once that is known: %s',
    async ([tasks, trials, reason, log]) => {
      expect(await runJob(tasks, trials)).toMatchObject({ summary: `does not apply: ${reason}`, log });
    },
  );

  test('applies after one read at a follower in any scenario', async () => {
    expect(await runJob('crash follower-dies', [recovers, noFollower])).toMatchObject({
      verdict: 'recovered',
    });
  });

  test('knows that the probe has passed before, also with the other store', async () => {
    expect(await runJob('crash 1:crash', [recovers, recovers])).toMatchObject({ hadPassed: [false, true] });
  });

  test('sets the addresses and restarts the used followers only of the store that it breaks', async () => {
    const { plans } = await runJob('crash 1:vanish', [recovers, recovers]);
    expect(plans).toEqual(['stale:0s,close', 'close,close', 'close,close', 'blackhole,close warm']);
  });
});

describe('a fault that fails', () => {
  test('ends only its own scenario', async () => {
    const outcome = new ReplabError('no-such-node', { node: 'n9', cluster: 't1' });
    expect(await runJob('crash', [{ outcome }])).toMatchObject({
      summary: expect.stringMatching(/^not decided: .*n9/),
    });
  });

  test.for([
    [new ReplabError('unsupported'), /^usage: .* such as --log logical\.$/],
    [new ReplabError('supervisor-gone'), /^supervisor-gone/],
    [new ReplabError('stopping'), /^stopping/],
    [new TypeError('a bug'), /^a bug$/],
  ] as const)('ends the drill after %s', async ([outcome, message]) => {
    await expect(runJob('crash', [{ outcome }])).rejects.toThrow(message);
  });
});
