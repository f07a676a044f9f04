/** Whole trials of `lose-reply`, on a server that reads a row and then inserts one. */
import { describe, expect, test } from 'vitest';
import { ScenarioTrial } from '../../../../src/app/testing/drill/scenario-trial.ts';
import { ScenarioStop } from '../../../../src/app/testing/drill/verdicts.ts';
import { onStage, request, type Stage, type StageOptions } from './stage.ts';
import { after, elapse, nowMs } from './virtual-time.ts';

type Failure = 'reset' | 'timeout';
interface Table {
  rows: number;
}

interface Setting extends StageOptions {
  /** Gives the exit code of a probe whose query has failed. The default reports the error. */
  readonly onError?: (table: Table, failure: Failure, query: string) => number;
  /** The kinds of the queries of the next probe. Those with `insert` add a row. */
  readonly queries?: (errors: number, stage: Stage) => readonly string[];
  readonly timeoutMs?: number;
  /** The probe passes as soon as the row is there. */
  readonly isWorker?: boolean;
  /** The probe whose insert has timed out never ends. */
  readonly hangs?: boolean;
  /** After a lost reply to an insert, probes fail for so long, before they write. */
  readonly reconnectMs?: number;
  /** The output of `--count`; null without that option. */
  readonly print?: ((rows: number) => string) | null;
  readonly verify?: (table: Table) => number;
}

/** Waits for a reply that the gate has lost. Each new rule resets the connection. */
async function awaitFailure({ cluster: { gate } }: Stage, timeoutMs: number): Promise<Failure> {
  const [rules, endMs] = [gate.rules.length, nowMs() + timeoutMs];
  gate.waiting = [{ forMs: 0, isLogin: false, heartbeatBytes: null, loss: null }];
  while (gate.rules.length === rules && nowMs() < endMs) await elapse(5);
  gate.waiting = [];
  return gate.rules.length === rules ? 'timeout' : 'reset';
}

function judge({ onError = () => 1, queries = () => ['select', 'insert'], ...setting }: Setting = {}) {
  const { timeoutMs = 1000, print = String, verify } = setting;
  const table = { rows: 70 };
  const lost: string[] = [];
  let reconnectedMs = 0;
  const probe = async (stage: Stage) => {
    if (nowMs() < reconnectedMs) return elapse(100).then(() => 1);
    // The gate sees only `queries`.
    const commit = async () => !stage.cluster.isCut && (stage.cluster.position.index += 1) > 0;
    if ((await request({ ...stage, cluster: { commit } })) !== 0) return 1;
    let exit = 0;
    for (const query of queries(lost.length, stage)) {
      if (query.includes('insert')) table.rows += 1;
      if (!stage.cluster.gate.holdsBack(query)) continue;
      if (setting.isWorker && query === 'insert') {
        void awaitFailure(stage, timeoutMs).then((failure) => onError(table, failure, query));
        break;
      }
      const failure = await awaitFailure(stage, timeoutMs);
      if (query === 'insert') reconnectedMs = nowMs() + (setting.reconnectMs ?? 0);
      lost.push(`${query} ${failure}`);
      exit = onError(table, failure, query);
      if (setting.hangs && query === 'insert' && failure === 'timeout') await new Promise(() => {});
      break;
    }
    return exit;
  };

  return onStage({ ...setting, scenario: 'lose-reply', probe }, async (stage) => {
    const trial = new ScenarioTrial({
      ...stage,
      idleRate: {},
      count: print && (async () => ({ exit: 0, tookMs: 0, output: print(table.rows) })),
      verify: verify ? async () => ({ exit: verify(table), tookMs: 0, output: '' }) : null,
    });
    await trial.warmUp(false);
    const judgement = await trial.run().catch((error: unknown) => {
      if (error instanceof ScenarioStop) return error.toJudgement();
      throw error;
    });
    return { ...judgement, lost, steps: trial.record.course?.steps.map(({ text }) => text) };
  });
}

/** It repeats an insert after these failures, at once or in the background. */
const repeats =
  (failures: readonly Failure[], afterMs = 0): Setting['onError'] =>
  (table, failure, query) => {
    if (!query.includes('insert') || !failures.includes(failure)) return 1;
    if (afterMs === 0) table.rows += 1;
    else after(afterMs, () => (table.rows += 1));
    return 0;
  };
const newSession = (errors: number) => [`select ${errors}`, `insert ${errors}`];
/** The kind of the insert stays the same while the gate only watches. */
function withTimestamp(): Setting['queries'] {
  let timestamp = 0;
  return (_, { cluster: { gate } }) => [
    'select',
    `insert ${gate.holds === null ? timestamp : (timestamp += 1)}`,
  ];
}
const twice = (way: string) =>
  `wrong count: 1 probe added 2, not 1, after the reply to query 2 was lost by ${way}`;

test('the reply to each query is lost by a reset, and then by silence', async () => {
  expect(await judge()).toMatchObject({
    summary: 'recovered from 4 lost replies; 4 probes failed; --count passed',
    lostReplies: 4,
    notes: [],
    lost: ['select reset', 'insert reset', 'select timeout', 'insert timeout'],
    steps: [
      'the reply to query 1 is lost by a reset',
      'the reply to query 2 is lost by a reset',
      'the reply to query 1 is lost by silence',
      'the reply to query 2 is lost by silence',
      'the proxy passes all replies',
      'the clock starts',
    ],
  });
});

describe('--count fails', () => {
  test.for<[string, Setting, unknown]>([
    ['a retry after a reset', { onError: repeats(['reset']) }, twice('a reset')],
    ['a retry after a timeout', { onError: repeats(['timeout']) }, twice('silence')],
    ['a retry whose request then hangs', { onError: repeats(['timeout']), hangs: true }, twice('silence')],
    [
      'a retry although each error changes the kinds',
      { onError: repeats(['timeout']), queries: newSession },
      twice('silence'),
    ],
    [
      'a retry whose kind changes between the samples and the loss',
      { onError: repeats(['timeout']), queries: withTimestamp() },
      twice('silence'),
    ],
    [
      'a retry after the end of the probe',
      { onError: repeats(['timeout'], 1200) },
      expect.stringMatching(/^wrong count: 8 probes added 9, not 8, after .* query 2 .* silence$/),
    ],
    [
      'a retry of a worker whose probe has passed',
      { onError: repeats(['timeout']), isWorker: true },
      twice('silence'),
    ],
    [
      'a retry that comes only during the probes after the last loss',
      { onError: repeats(['timeout'], 3000), queries: () => ['insert'] },
      expect.stringMatching(/^wrong count: .* query 1 .* silence$/),
    ],
    [
      'a retry of a number that falls',
      { onError: repeats(['reset']), print: (rows) => String(-5 * rows) },
      expect.stringContaining('1 probe added -10, not -5,'),
    ],
    [
      'a hidden error',
      { onError: () => 0 },
      'wrong count: 1 passed probe added 0, not 1, after the reply to query 1 was lost by a reset',
    ],
  ])('%s', async ([, setting, summary]) => {
    expect(await judge(setting)).toMatchObject({ verdict: 'wrong-count', summary });
  });
});

describe('--count passes', () => {
  const writesLater: Setting['onError'] = (table, _, query) => {
    if (query === 'select') after(2000, () => (table.rows += 1));
    return 0;
  };

  test.for<[string, Setting, string[]]>([
    ['a write that the server has queued', { onError: writesLater }, []],
    ['a number in a table', { print: (rows) => ` count\n-------\n    ${rows}\n(1 row)\n` }, []],
    [
      'a server without a timeout, with a note',
      { timeoutMs: Infinity },
      [expect.stringMatching(/after 4s of silence, so a retry after a longer timeout is untested$/)],
    ],
  ])('%s', async ([, setting, notes]) => {
    expect(await judge(setting)).toMatchObject({ verdict: 'recovered', notes });
  });
});

test('a hang names the reply that its request has lost', async () => {
  expect(await judge({ hangs: true })).toMatchObject({
    verdict: 'hangs',
    notes: expect.arrayContaining(['a request never ended after the reply to query 2 was lost by silence']),
  });
});

test('--verify alone can judge', async () => {
  let duplicates = 0;
  const setting = { print: null, verify: () => Math.min(1, duplicates) };
  expect((await judge(setting)).summary).toMatch(/^recovered from 4 lost replies; .*; --verify passed$/);
  expect(await judge({ ...setting, onError: () => ((duplicates += 1), 0) })).toMatchObject({
    summary: '--verify failed with exit 1 after 4 lost replies; it passed before the fault',
    fix: expect.stringContaining('idempotent'),
  });
});

describe('it is not decided', () => {
  const withoutTarget = (_: number, { cluster: { gate } }: Stage) =>
    gate.holds?.kind === 'select' ? ['insert'] : ['select', 'insert'];

  test.for<[string, Setting, string]>([
    ['without a check of the data', { print: null }, 'nothing has checked whether it wrote twice'],
    ['if a usual query does not come', { queries: withoutTarget }, 'lose the reply to each query by a reset'],
    [
      'if a query is missing from later samples',
      { queries: (errors) => (errors < 2 ? ['select', 'insert'] : ['insert']) },
      'lose the reply to each query by silence',
    ],
    [
      'if the server stops its queries',
      { queries: (errors) => (errors < 1 ? ['select'] : []), print: null, verify: () => 0 },
      'so later queries are untested',
    ],
    [
      'if a failed probe could explain a late duplicate',
      { onError: repeats(['reset'], 1500), reconnectMs: 1500 },
      'either a retry wrote twice',
    ],
    [
      'if the server finishes a failed request during the next loss',
      { onError: (table, _, query) => (query === 'select' && after(2000, () => (table.rows += 1)), 1) },
      'or another probe wrote',
    ],
    ['without a query', { queries: () => [], print: null }, 'no query during most probes'],
    ['if the number never changes', { print: () => '3' }, 'changed the number of --count by 0, 0, 0'],
    [
      'if probes add different amounts',
      { print: (rows) => String(rows ** 2) },
      '3 probes changed the number',
    ],
    ['without a number', { print: () => 'many' }, '--count printed no line that is only a whole number'],
    ['with two numbers', { print: (rows) => `1\n${rows}` }, '--count printed several lines'],
  ])('%s', async ([, setting, reason]) => {
    expect(await judge(setting)).toMatchObject({
      verdict: 'not-decided',
      summary: expect.stringContaining(reason),
    });
  });

  test('if another writer raises the number', async () => {
    let sinceMs = Infinity;
    const onError = () => ((sinceMs = Math.min(sinceMs, nowMs())), 1);
    const print = (rows: number) => String(rows + Math.max(0, Math.floor((nowMs() - sinceMs) / 100)));
    expect((await judge({ onError, print })).summary).toContain('also changes without a probe');
  });
});
