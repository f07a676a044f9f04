import { count } from '../../../lib/text.ts';
import type { CommandLine, Lab } from '../lab.ts';

/** A goal that a student reaches with their own commands. Each attempt gets a new cluster. */
export interface LabTask {
  readonly title: string;
  readonly line: number;
  /** Markdown for the student: the author's text, the set-up and the limits. */
  readonly text: string;
  /** The author's text before the first block. A screen keeps it in view. */
  readonly brief: string;
  /** Begins with `up`. */
  readonly setUp: readonly CommandLine[];
  /** These commands run after those of the student. The goal is reached if all of them pass. */
  readonly goal: readonly CommandLine[];
  readonly limits: TaskLimits;
  /** False: the task is only for practice, and has no place in an answer file. */
  readonly isGraded: boolean;
  readonly hints: readonly string[];
  /** Empty in a handout. */
  readonly examples: readonly TaskExample[];
}

export interface TaskLimits {
  /** Null: every command that an answer may contain. */
  readonly allow: readonly string[] | null;
  /** Commands, or commands with one option. */
  readonly forbid: readonly string[];
  /** `get`, `wait` and commands that only look do not count. */
  readonly commands: number;
  /** The time that the commands of an answer may take together, without the student's pauses. */
  readonly ms: number;
}

/** An answer by the lab's author. `lab run` proves that it gets the verdict that its mark names. */
export interface TaskExample {
  readonly mark: 'solution' | 'wrong';
  /** The first and the last line of its block. */
  readonly line: number;
  readonly lastLine: number;
  readonly commands: readonly CommandLine[];
}

/** The tasks of `lab solve` and `lab grade`. A lab can gain other tasks without changing the grade of an answer file. */
export function listGradedTasks({ tasks }: Pick<Lab, 'tasks'>): readonly LabTask[] {
  return tasks.filter(({ isGraded }) => isGraded);
}

export const defaultTaskLimits: TaskLimits = { allow: null, forbid: [], commands: 50, ms: 60_000 };

/** `unknown`: replab cannot tell. `missing`: the student gave no answer. */
export const answerVerdicts = ['right', 'wrong', 'unknown', 'missing'] as const;
export type AnswerVerdict = (typeof answerVerdicts)[number];

export interface JudgedAnswer {
  readonly verdict: AnswerVerdict;
  /** Null if the verdict needs no reason. */
  readonly why: string | null;
}

export const answerWords = {
  right: 'right',
  wrong: 'wrong',
  unknown: 'cannot tell',
  missing: 'not answered',
} as const satisfies Record<AnswerVerdict, string>;

export const taskWordsHelp = [
  'Type commands of replab, such as `status` or `help isolate`. These words have a meaning too:',
  '',
  '- `check` judges your commands, and `done` also goes on to the next task.',
  '- `list` lists your commands, `undo` takes back the last one, and `again` all of them.',
  '- `hint` gives a hint, `task` shows the task again, and `quit` leaves.',
].join('\n');

export function describeTaskLimits({ allow, forbid, commands, ms }: TaskLimits): string {
  const list = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(', ');
  return [
    `You may use ${count(commands, 'command')}, and together they may run for ${count(ms / 1000, 'second')}.`,
    ...(allow === null ? [] : [`Use only ${list(allow)}.`]),
    ...(forbid.length === 0 ? [] : [`Do not use ${list(forbid)}.`]),
    '`get`, `wait` and commands that only look, such as `status`, do not count.',
  ].join(' ');
}
