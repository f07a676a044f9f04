import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { plain } from '../../../src/lib/style.ts';
import type { LabAid } from '../../../src/app/labs/aid.ts';
import type { LabPlayerSettings } from '../../../src/app/labs/player/lab-player.ts';
import { runGradeAction } from '../../../src/app/labs/exercises/grade.ts';
import { judgeTask } from '../../../src/app/labs/exercises/judge-task.ts';
import { proveTasks } from '../../../src/app/labs/exercises/prove-tasks.ts';
import type { LabRun } from '../../../src/app/labs/run/lab-run.ts';
import { Talk, type Talking } from '../../../src/app/labs/exercises/talk.ts';
import { TaskSession } from '../../../src/app/labs/exercises/task-session.ts';
import { readLab } from '../../../src/app/labs/parse/read-lab.ts';
import { tempDir } from '../../support/until.ts';

/** The longest stall of this process, in nanoseconds. The tests set it, so that a busy machine changes no verdict. */
const delays = { max: 0, enable() {}, disable() {} };

const readCourse = (path: string): string =>
  readFileSync(new URL(`../../example-course/${path}`, import.meta.url), 'utf8');
const lab = readLab('behind', 'behind.md', readCourse('labs/behind.md'));
const task = lab.tasks[0]!;

/** A real cluster cannot miss a goal on demand. Here `isReached` decides the last line of the goal in each run. */
function scriptGoal(isReached: () => boolean): LabPlayerSettings {
  return {
    root: tempDir(),
    seed: 1,
    delays,
    again: '',
    signal: new AbortController().signal,
    invoke(words) {
      const isGoal = words.at(-1) === task.goal.at(-1)!.words.at(-1);
      return Promise.resolve({ exit: !isGoal || isReached() ? 0 : 1, out: '', err: '', document: null });
    },
  };
}

function openTalk(lines: string[]): Talk {
  const aid = { width: 200, readable: (text: string) => text } as LabAid;
  const typed = { isTerminal: true, next: () => Promise.resolve(lines.shift() ?? null), close() {} };
  return new Talk(aid, typed, new AbortController().signal);
}

async function print(talking: Talking): Promise<string> {
  const texts: (string | null)[] = [];
  for await (const item of talking) texts.push(item.text(plain));
  return texts.join('\n');
}

test.for([
  [1900, false, 'wrong'],
  [2000, false, 'unknown'],
  [2000, true, 'right'],
] as const)(
  'the process stood still for %i ms, goal reached: %s, so the verdict is %s',
  async ([ms, isReached, verdict]) => {
    delays.max = ms * 1e6;
    onTestFinished(() => void (delays.max = 0));
    const settings = scriptGoal(() => isReached);
    expect(await judgeTask({ lab, task, lines: ['put x 1'] }, settings)).toMatchObject({ verdict });
  },
);

test.for([
  ['right', [false, true], 'unknown'],
  ['wrong', [true, false], 'unknown'],
  ['right', [false, false], 'wrong'],
] as const)('the claim "%s" with the runs %j is graded as %s', async ([claim, runs, verdict]) => {
  const file = join(tempDir(), 'answers.json');
  const answers = { questions: [], tasks: [{ commands: ['put x 1'], verdict: claim }] };
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readCourse('handed-in/ada.json')), ...answers }));
  const waiting = [...runs];
  const settings = scriptGoal(() => waiting.shift()!);
  const { json } = await runGradeAction(
    { names: [file], dir: null, jobs: 1, csv: false },
    { width: 80, progress: () => ({ say() {}, end() {} }) },
    { settingsOf: () => settings, open: () => Promise.resolve(lab) },
  );
  expect(json).toMatchObject({ files: [{ answers: [{ kind: 'question' }, { verdict }] }] });
});

test('the pauses of --pace do not count towards the time limit of a task', async () => {
  const hurried = { ...task, limits: { ...task.limits, ms: 1000 } };
  // The pauses are real. The timer of the limit sees exactly one pause for each command, and no stall.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const [script, paceMs] = [scriptGoal(() => true), 600];
  const settings: LabPlayerSettings = {
    ...script,
    paceMs,
    invoke(...given) {
      vi.advanceTimersByTime(paceMs);
      return script.invoke(...given);
    },
  };
  const began = performance.now();
  const judged = await judgeTask({ lab, task: hurried, lines: ['put x 1', 'put x 2'] }, settings);
  expect(judged.verdict).toBe('right');
  expect(performance.now() - began).toBeGreaterThan(1700);
});

test.for([true, false])('a check advises `wait` only if pauses reach the goal: %s', async (helps) => {
  const waiting = [false, helps];
  const settings = scriptGoal(() => waiting.shift()!);
  const talk = openTalk(['put x 1']);
  const text = await print(
    new TaskSession({ lab, task, talk, settings, calledElsewhere: 'replab', keep() {} }, []).solve(),
  );
  expect(text).toContain('WRONG');
  expect(text.includes('add a `wait`')).toBe(helps);
});

test('a terminal pauses once after a verdict, and takes no answer from a line that is typed then', async () => {
  const talk = openTalk(['b', 'put x 1']);
  expect(await print(talk.pauseAfterVerdict())).toBe('');
  talk.verdict({ verdict: 'right', why: null });
  expect(await print(talk.pauseAfterVerdict())).toBe(
    'Press Enter to go on.\n"b" does not count as an answer.',
  );
  expect(await print(talk.pauseAfterVerdict())).toBe('');
  expect(await talk.ask().next()).toEqual({ done: true, value: 'put x 1' });
});

test('a solution that misses its goal is not blamed on the load of the machine', async () => {
  const settings = { ...scriptGoal(() => false), meter: () => () => ({ load: 30, cores: 2, stallMs: 0 }) };
  const texts: string[] = [];
  await proveTasks({ lab, runDir: { dir: tempDir() } } as LabRun, settings, ({ said }) => texts.push(said));
  expect(texts.at(-1)).toContain('wrong; expected right');
  expect(texts.at(-1)).not.toContain('busy');
});
