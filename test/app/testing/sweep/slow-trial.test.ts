/** The runs of one slow trap, for programs that are only a function from the delay to their behaviour. */
import { expect, test } from 'vitest';
import type { SprungTrap } from '../../../../src/app/testing/sweep/job.ts';
import type { Target } from '../../../../src/app/testing/sweep/plan.ts';
import type { TrappedRun } from '../../../../src/app/testing/sweep/result.ts';
import { trySlowTrap } from '../../../../src/app/testing/sweep/slow-trial.ts';
import { TimeoutSurvey } from '../../../../src/app/testing/sweep/timeouts.ts';
import type { DelayEnd, TrapDelay } from '../../../../src/model/commit.ts';
import { traceSql } from '../../../statements/trace.ts';

interface Behaviour {
  readonly endedBy: DelayEnd;
  /** What the program sends after the trap. */
  readonly sends?: readonly string[];
  readonly exit?: number;
  readonly msAfterTrap?: number;
  readonly verdict?: TrappedRun['verdict'];
  readonly halfway?: boolean;
}

const insert = 'insert into charges values (1)';
const select = 'select 1 from charges';
const target = { storeIndex: 0, number: 1, group: 'insert' } as Target;

function locate(later: readonly string[]) {
  const write = traceSql(insert);
  const steps = [write, ...later.map((sql) => traceSql(sql))].map((statement) => ({
    type: 'sent',
    statement,
  }));
  return {
    run: { steps, commits: [] },
    at: 1,
    commit: { pattern: write.pattern, tables: ['charges'], writes: [write] },
  };
}

async function tryProgram(behave: (delay: TrapDelay) => Behaviour, survey = new TimeoutSurvey(6000, false)) {
  const delays: TrapDelay[] = [];
  const result = await trySlowTrap(target, 6000, survey, {
    spring(delay) {
      delays.push(delay);
      const { endedBy, sends = [], exit = 0, msAfterTrap = 0, verdict, halfway } = behave(delay);
      const run = {
        program: { exit },
        msAfterTrap,
        verdict: verdict ?? (exit === 0 ? 'passed' : 'failed'),
        halfway,
      };
      const site = { trapped: locate(sends), clean: [locate([]), locate([])] };
      return Promise.resolve({ run, trap: { delayEndedBy: endedBy }, site } as unknown as SprungTrap);
    },
    judge: ({ run }) => Promise.resolve(run as unknown as TrappedRun),
  });
  return { verdict: result?.run.verdict ?? 'not tried', delays: delays.map(({ maxMs }) => maxMs), result };
}

/** Two attempts of 1 s on one connection. The program ends `endsAfterMs` after the trap. */
const queueing =
  (endsAfterMs: number, verdict: TrappedRun['verdict'], halfway = false) =>
  ({ maxMs }: TrapDelay): Behaviour => {
    if (maxMs >= 2000) return { endedBy: 'cancel', exit: 1, msAfterTrap: endsAfterMs, halfway };
    return { endedBy: 'time', ...(maxMs > 1000 && { sends: [insert], verdict }) };
  };

test('a queued retry is found by a shorter delay, also if the program goes on after it has given up', async () => {
  expect(await tryProgram(queueing(2000, 'twice'))).toMatchObject({ verdict: 'twice', delays: [6000, 1200] });
  expect(await tryProgram(queueing(4000, 'twice'))).toMatchObject({
    verdict: 'twice',
    delays: [6000, 2400, 1440],
  });
});

test('a safe retry replaces an honest failure, but not a run that has stopped halfway', async () => {
  expect((await tryProgram(queueing(2000, 'passed'))).verdict).toBe('passed');
  expect((await tryProgram(queueing(2000, 'passed', true))).result?.run.halfway).toBe(true);
});

test('a program that fails at its timeout gets one shorter run, and a warning', async () => {
  const failing = ({ maxMs }: TrapDelay): Behaviour =>
    maxMs > 1000 ? { endedBy: 'cancel', exit: 1, msAfterTrap: 1000 } : { endedBy: 'time', sends: [select] };
  const survey = new TimeoutSurvey(6000, false);
  expect(await tryProgram(failing, survey)).toMatchObject({ verdict: 'failed', delays: [6000, 600] });
  expect(survey.listWarnings()).toEqual([expect.stringContaining('1.0s into the delay of commit 1')]);
});

test('a concurrent request that has ended the delay is ignored in a second run', async () => {
  const busy = ({ ignoresRetry }: TrapDelay): Behaviour =>
    ignoresRetry ? { endedBy: 'time', sends: [insert], verdict: 'twice' } : { endedBy: 'retry' };
  expect(await tryProgram(busy)).toMatchObject({
    verdict: 'twice',
    result: { delay: { ignoresRetry: true } },
  });
});

test('extra reads show a timeout only at a statement that has timed out before', async () => {
  const reading = (): Behaviour => ({ endedBy: 'time', sends: [select] });
  const survey = new TimeoutSurvey(6000, false);
  expect((await tryProgram(reading, survey)).verdict).toBe('not tried');
  survey.noteTimeout(target);
  expect((await tryProgram(reading, survey)).verdict).toBe('passed');
});

test('another write in place of a retry shows a timeout too', async () => {
  const survey = new TimeoutSurvey(6000, false);
  const fallingBack = (): Behaviour => ({ endedBy: 'time', sends: ['update charges set n = n + 1'] });
  expect((await tryProgram(fallingBack, survey)).verdict).toBe('passed');
  expect(survey.hasTimeoutAt(target)).toBe(true);
});

test.for([
  ['differs', 'differs'],
  ['passed', 'not tried'],
] as const)(
  'a write elsewhere may be a fallback or a heartbeat, so %s gives %s',
  async ([verdict, expected]) => {
    const survey = new TimeoutSurvey(6000, false);
    const writing = (): Behaviour => ({
      endedBy: 'time',
      sends: ['insert into backlog values (1)'],
      verdict,
    });
    expect((await tryProgram(writing, survey)).verdict).toBe(expected);
    expect(survey.hasTimeoutAt(target)).toBe(false);
  },
);

test.for([
  [false, 'not tried'],
  [true, 'failed'],
] as const)(
  "a test's limit of 5 s counts as a timeout only if the check is named: %s",
  async ([isNamed, verdict]) => {
    const limited = ({ maxMs }: TrapDelay): Behaviour =>
      maxMs > 5000 ? { endedBy: 'cancel', exit: 1, msAfterTrap: 5000, halfway: true } : { endedBy: 'time' };
    const survey = new TimeoutSurvey(6000, isNamed);
    expect(await tryProgram(limited, survey)).toMatchObject({ verdict, delays: [6000, 3000] });
    expect(survey.hasTimeoutAt(target)).toBe(isNamed);
  },
);
