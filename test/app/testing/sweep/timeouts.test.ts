/** The search for a timeout, on a fake clock. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { planSweep, type Target } from '../../../../src/app/testing/sweep/plan.ts';
import {
  describeUntriedTimeouts,
  orderTraps,
  TimeoutSurvey,
} from '../../../../src/app/testing/sweep/timeouts.ts';
import { traceSql } from '../../../statements/trace.ts';

function planTraps(...statements: string[]): readonly Target[] {
  const commits = statements.map((statement) => {
    const write = traceSql(statement);
    return { statement, pattern: write.pattern, statements: [statement], tables: [], writes: [write] };
  });
  return planSweep(commits, commits, { only: [], match: null, sample: 3, checksTimeouts: true }, 1).targets;
}

const inserts = planTraps(...['a', 'b', 'c', 'd'].map((table) => `insert into ${table} values (1)`));
const slowTraps = orderTraps(inserts).slice(8);

/** Gives all traps to parallel jobs at once. A run takes `runMs` beside its delay, and times out only at `timedCommit`. */
async function search(survey: TimeoutSurvey, runMs: number, timedCommit = 0, traps = slowTraps) {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const runs: string[] = [];
  const attempt = async (target: Target, delayMs: number) => {
    runs.push(`${target.number}:${delayMs}`);
    await Promise.resolve();
    vi.advanceTimersByTime(delayMs + runMs);
    if (target.number === timedCommit) survey.noteTimeout(target);
    else survey.noteUntried(target, 'no-timeout', delayMs);
  };
  await Promise.all(traps.map((target) => survey.admit(target, (delayMs) => attempt(target, delayMs))));
  return runs;
}

test('slow traps come last, and begin with the last statement that a retry would write twice', () => {
  const targets = planTraps('insert into a values (1)', 'insert into b values (1)', 'truncate a, b');
  const order = orderTraps(targets).map(({ number, trap }) => `${number}:${trap.effect}`);
  expect(order.slice(5)).toEqual([
    '3:lose-request',
    ...[2, 1, 3].flatMap((number) => [`${number}:slow-request`, `${number}:slow-reply`]),
  ]);
});

test.for([
  [300, ['4:6000', '3:3000']],
  [700, ['4:6000', '3:2500']],
  [1000, ['4:6000']],
] as const)('with runs of %i ms, the search stays within 10 s', async ([runMs, expected]) => {
  expect(await search(new TimeoutSurvey(6000, false), runMs)).toEqual(expected);
});

test('each store gets a run, and the one that would write twice goes first', async () => {
  const [main] = planTraps('update a set n = 1').slice(2);
  const second = { ...inserts[2]!, storeIndex: 1, number: 9 };
  const traps = orderTraps([main!, second]);
  expect(await search(new TimeoutSurvey(6000, false), 3000, 0, traps)).toEqual(['9:6000', '1:2500']);
});

test('the named check delays three statements in full', async () => {
  expect(await search(new TimeoutSurvey(6000, true), 1500)).toEqual(['4:6000', '3:6000', '2:6000']);
});

test('after a timeout, no job has skipped a statement', async () => {
  const runs = await search(new TimeoutSurvey(6000, false), 300, 3);
  expect([...new Set(runs)]).toEqual(['4:6000', '3:3000', '3:6000', '2:6000', '1:6000']);
});

test('the summary names each delay, and how to try the rest', async () => {
  const survey = new TimeoutSurvey(6000, false);
  await search(survey, 300);
  expect(describeUntriedTimeouts(survey.untried, 6000)).toMatch(
    /^8 slow traps: .* within 6s at commit 4, or within 3s at commit 3, .*--only slow-request tries each in full/,
  );
});
