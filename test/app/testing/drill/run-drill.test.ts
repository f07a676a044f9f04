import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { DrillJob } from '../../../../src/app/testing/drill/drill-job.ts';
import { runDrill } from '../../../../src/app/testing/drill/run-drill.ts';
import { nameTask, type DrillTask } from '../../../../src/app/testing/drill/plan.ts';
import type { DrillReport } from '../../../../src/app/testing/drill/result.ts';
import { ScenarioStop } from '../../../../src/app/testing/drill/verdicts.ts';
import { ProgramCluster, type StoresRequest } from '../../../../src/app/testing/stores/program-cluster.ts';
import { tempDir } from '../../../support/until.ts';
import { fakeContext } from '../fake-context.ts';
import { elapse, inVirtualTime, nowMs, patchProperties } from './virtual-time.ts';

const dir = tempDir();
const badProbe = new ScenarioStop('bad-probe', 'bad');
const doesNotApply = new ScenarioStop('does-not-apply', 'no');
const crashed = { verdict: 'crashed', summary: 'crashed' };
const usualOptions = {
  serve: 'app',
  within: 4000,
  jobs: 1,
  all: false,
  'leave-up': false,
  accept: false,
  accepted: 'none',
  report: [],
  ...Object.fromEntries(['port', 'setup', 'junit', 'with', 'count'].map((name) => [name, null])),
};

interface Setting {
  /** By the name of a task. Other tasks recover. */
  readonly outcomes?: Readonly<Record<string, object>>;
  readonly options?: object;
  /** The options on the command line. */
  readonly typed?: object;
  readonly checks?: readonly string[];
  readonly stores?: readonly string[];
  /** The time that a cluster after the first two needs to start. */
  readonly startMs?: number;
  /** The folder with the events of each cluster. */
  readonly dir?: string;
  readonly closedPortsRefuse?: boolean;
}

/** Drills the selections of `only` on macOS. Each scenario takes a second. */
async function drill(
  only: string,
  { outcomes = {}, options, stores = ['redis'], startMs = 0, ...setting }: Setting = {},
) {
  const [order, requests, ends] = [[] as string[], [] as string[], new Map<string, number>()];
  const run = async (task: DrillTask) => {
    order.push(nameTask(task));
    await elapse(1000);
    const outcome = outcomes[nameTask(task)] ?? {
      verdict: 'recovered',
      summary: 'recovered',
      recoveredMs: 5,
    };
    if (outcome instanceof TypeError) throw outcome;
    return { outcome, output: '', course: null };
  };
  const start = async (...args: readonly unknown[]) => {
    const { name, stop } = args.at(-1) as StoresRequest;
    if (stop) await elapse(startMs);
    stop?.throwIfAborted();
    const request = async (method: string) => requests.push(`${name} ${method}`);
    return {
      name,
      names: [name],
      title: '3 nodes',
      init: name === 'c' ? { tables: 1 } : null,
      useAll: (work: (connections: object[]) => unknown) =>
        work(stores.map(() => ({ dir: setting.dir ?? dir, request }))),
      hidePasswords: (text: string) => text,
      release: async () => !ends.has(name),
      end: async () => ends.has(name) || ends.set(name, nowMs()),
    };
  };
  const context = fakeContext({
    root: dir,
    typed: setting.typed && { options: setting.typed, calledAs: () => 'replab' },
  });
  const program = {
    clusterName: 'c',
    stores,
    command: ['probe'],
    hideSecrets: String,
    guard: { explainClosedPorts() {} },
  };
  const selections = only
    .split(' ')
    .map((word) => ({ scenario: word.split(':').at(-1), store: /(.*):/.exec(word)?.[1] ?? null }));
  const restore = patchProperties([
    [DrillJob.prototype, 'run', run],
    [ProgramCluster, 'start', start],
    [process, 'platform', 'darwin'],
  ]);
  const all = { ...usualOptions, only: selections, check: ['none', ...(setting.checks ?? [])], ...options };
  const drilling = () => runDrill(context, program, all);
  const { json, exit, next } = await inVirtualTime(drilling, setting).finally(restore);
  const report = json as unknown as DrillReport;
  const verdicts = report.runs.map((one) => `${nameTask(one)} ${one.verdict}`);
  return { ...report, exit, next, verdicts, order, requests, ends: Object.fromEntries(ends) };
}

test('a drill reports each scenario with the command that repeats it', async () => {
  const done = await drill('crash restart', { outcomes: { restart: crashed } });
  expect(done).toMatchObject({
    exit: 1,
    title: 'app on 3 nodes',
    failures: 1,
    runs: [{ tookMs: 1000 }, { again: 'replab drill --only restart -- probe' }],
    verdicts: ['crash recovered', 'restart crashed'],
    notTried: [],
    doubts: [],
    warnings: [],
    leftUp: false,
    next: undefined,
    init: { tables: 1 },
    requests: ['c end-digests'],
  });
});

test.for([
  ['the default scenarios', { only: [] }, expect.stringContaining('lose-reply, which --count adds')],
  ['those with --count', { only: [], count: 'rows' }, undefined],
  ['a chosen scenario', {}, undefined],
] as const)('after %s, "not tested" names what else a drill can try', async ([, options, notTested]) => {
  expect((await drill('crash', { options })).notTested).toEqual(notTested);
});

test('only the command that repeats lose-reply keeps --count', async () => {
  const { runs } = await drill('crash lose-reply', { typed: { check: [], count: ['rows'] } });
  expect(runs.map(({ again }) => again)).toEqual([
    'replab drill --only crash -- probe',
    'replab drill --only lose-reply --count rows -- probe',
  ]);
});

describe('the jobs', () => {
  test.for([
    [1, ['crash', 'switchover', 'restart']],
    [2, ['switchover', 'restart', 'crash']],
  ] as const)(
    'leave a lost leader for the end if there are several, but the report keeps its order: %i',
    async ([jobs, order]) => {
      const done = await drill('crash switchover restart', { options: { jobs } });
      expect(done.order).toEqual(order);
      expect(done.runs.map(nameTask)).toEqual(['crash', 'switchover', 'restart']);
    },
  );

  test.for([
    ['starts beside them', 500, { c: 1000, 'c-2': 1000, 'c-3': 1500 }],
    ['is not needed once each scenario is taken', 1500, { c: 2000, 'c-2': 1000 }],
  ] as const)('remove their clusters at once, and a job beyond the cores %s', async ([, startMs, ends]) => {
    expect((await drill('crash switchover restart', { options: { jobs: 3 }, startMs })).ends).toEqual(ends);
  });

  test('all end with the error of one', async () => {
    const outcomes = { switchover: new TypeError('a bug') };
    await expect(drill('crash switchover restart', { outcomes, options: { jobs: 2 } })).rejects.toThrow(
      'a bug',
    );
  });
});

describe('a bad probe', () => {
  const stopped = 'The drill has stopped, because the probe proves nothing.';

  test('ends the drill, and takes back the recoveries, but not the failures', async () => {
    const done = await drill('stale-dns crash switchover restart', {
      outcomes: { crash: crashed, switchover: badProbe },
    });
    expect(done).toMatchObject({
      exit: 1,
      verdicts: ['stale-dns not-decided', 'crash crashed', 'switchover not-decided'],
      notTried: ['restart'],
      doubts: [`${stopped} The recoveries before that do not count.`],
      warnings: [],
    });
    expect(done.runs[0]).toMatchObject({
      summary: 'not decided: the probe passed here, but proves nothing',
      recoveredMs: undefined,
    });
  });

  test('ends the other jobs, whose servers may have disturbed it', async () => {
    expect(
      await drill('switchover restart', { outcomes: { switchover: badProbe }, options: { jobs: 2 } }),
    ).toMatchObject({
      exit: 2,
      notTried: ['restart'],
      doubts: [stopped],
      warnings: [expect.stringMatching(/^With --jobs, each server needs/)],
    });
  });

  test('is the only stop that ends the drill', async () => {
    const outcomes = { crash: new ScenarioStop('not-decided', 'missed') };
    expect(await drill('crash restart', { outcomes })).toMatchObject({ exit: 2, notTried: [], doubts: [] });
  });
});

describe('--leave-up', () => {
  const options = { 'leave-up': true };

  test.for([
    ['a failure', crashed],
    ['a bad probe', badProbe],
  ] as const)('stops at %s, and leaves its cluster with digests and an open gate', async ([, switchover]) => {
    expect(await drill('crash switchover restart', { options, outcomes: { switchover } })).toMatchObject({
      order: ['crash', 'switchover'],
      leftUp: true,
      requests: ['c gate'],
      warnings: ['The cluster c is still up, in the state after the failure.'],
      next: { length: 3 },
    });
  });

  test('reports the cluster of the job that has failed', async () => {
    const done = await drill('switchover restart', {
      options: { ...options, jobs: 2 },
      outcomes: { restart: crashed },
    });
    expect(done).toMatchObject({ cluster: 'c-2', leftUp: true });
    expect(done).not.toHaveProperty('init');
  });
});

describe('--accept', () => {
  const accepted = join(dir, 'accepted.yaml');

  test('records a failure, at which --leave-up stops neither then nor later', async () => {
    rmSync(accepted, { force: true });
    const run = (accept: boolean) =>
      drill('crash restart', {
        outcomes: { crash: crashed },
        options: { accept, accepted, 'leave-up': true },
      });
    expect(await run(true)).toMatchObject({
      exit: 0,
      leftUp: false,
      notTried: [],
      acceptance: { isSaved: true },
    });
    expect(readFileSync(accepted, 'utf8')).toContain('result: crashed');
    expect(await run(false)).toMatchObject({ exit: 0, leftUp: false, notTried: [] });
  });

  test('changes nothing after a doubt', async () => {
    rmSync(accepted, { force: true });
    const outcomes = { crash: crashed, restart: badProbe };
    expect(await drill('crash restart', { outcomes, options: { accept: true, accepted } })).toMatchObject({
      exit: 1,
      warnings: ['--accept has changed nothing, because the drill is not complete.'],
    });
  });
});

test.for<[string, string[], string[]]>([
  ['crash restart', ['postgres:crash', 'redis:crash'], ['--only names crash, which does not apply.']],
  ['crash', ['redis:crash'], []],
  ['redis:crash postgres:crash', ['redis:crash'], ['--only names redis:crash, which does not apply.']],
])('--only %s is a doubt if it applies to none of its stores: %j', async ([only, skipped, doubts]) => {
  const outcomes = Object.fromEntries(skipped.map((name) => [name, doesNotApply]));
  expect(await drill(only, { outcomes, stores: ['postgres', 'redis'] })).toMatchObject({
    doubts,
    exit: 2 * doubts.length,
  });
});

test.for<[string, boolean, RegExp]>([
  ['crash', false, /^New connections to a dead node hang, because a closed port/],
  [
    'vanish follower-dies',
    true,
    /^TCP keepalive .* no effect in vanish and follower-dies, because .* only on Linux\.$/,
  ],
])(
  'a system that cannot give the faults of %s gets a warning',
  async ([only, closedPortsRefuse, warning]) => {
    expect(await drill(only, { closedPortsRefuse })).toMatchObject({
      exit: 0,
      warnings: [expect.stringMatching(warning)],
    });
  },
);

test('a failure of a reader in the proxy leaves a recovery undecided', async () => {
  const own = tempDir();
  const event = {
    seq: 1,
    axisMs: 0,
    node: 'n1',
    name: 'unread-traffic',
    fields: { reason: 'a bug', isBug: true },
  };
  writeFileSync(join(own, 'events.ndjson'), `${JSON.stringify(event)}\n`);
  expect(await drill('crash', { dir: own })).toMatchObject({
    exit: 2,
    verdicts: ['crash recovered'],
    doubts: [expect.stringMatching(/^The drill may have disturbed a connection, because .*bug in replab/)],
  });
});

test('a check whose scenario does not apply leaves the drill undecided', async () => {
  const setting = { checks: ['failed-reads'], outcomes: { 'follower-dies': doesNotApply } };
  expect(await drill('follower-dies', setting)).toMatchObject({
    exit: 2,
    doubts: ['--check failed-reads needs the scenario follower-dies, which does not apply.'],
  });
  expect(await drill('crash', setting)).toMatchObject({ exit: 0, doubts: [] });
});
