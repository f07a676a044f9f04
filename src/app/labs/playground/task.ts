/**
 * A task of a lab, played in the playground. Its goal is the lab's own: `expect` lines over the snapshot, and commands that
 * save a result for them, such as `conflicts --save found`. The build takes the tasks from the lab files.
 */
import jsonata from 'jsonata';
import type { Frame, Recording } from './recording.ts';
import { createStory, type Story } from './story.ts';

export interface PlayTask {
  /** The name of its lab. `#task=NAME` opens it. */
  readonly name: string;
  readonly title: string;
  /** Markdown with code spans. */
  readonly brief: string;
  /** The arguments of `up`, and the commands after it. */
  readonly up: string;
  readonly setUp: readonly string[];
  /** The commands of the solution, in alphabetical order. */
  readonly commands: readonly string[];
  readonly maxCommands: number;
  readonly hints: readonly string[];
  readonly goal: readonly GoalLine[];
}

export interface GoalLine {
  readonly words: readonly string[];
  /** What is true if it passes, and if it does not. Null for a command that only saves a result. */
  readonly sentence: string | null;
  readonly miss: string | null;
}

export interface JudgedGoal {
  readonly isMet: boolean;
  readonly sentence: string;
  readonly miss: string | null;
}

export function startTask({ up, setUp }: PlayTask, lines: readonly string[] = []): Story {
  return createStory(up, [...setUp, ...lines]);
}

/** The parts of a command's JSON that goals read, by the name of the command. */
const results: Readonly<
  Record<string, (frame: Frame, recording: Recording, words: readonly string[]) => object>
> = {
  conflicts: ({ conflicts }) => ({ conflicts }),
  get: ({ data }, _, words) => ({ value: data[words[words.indexOf('--at') + 1]!]!.values.at(-1) ?? null }),
  lost: ({ verdicts }, { calls }) => ({
    writes: calls
      .filter(({ step }) => verdicts.get(step)?.mark === 'LOST')
      .map(({ command, before }) => ({
        acknowledged: true,
        value: command.value,
        wasKnown: true,
        was: before[0] ?? null,
      })),
  }),
};

/** Judges each `expect` of the goal in this frame. Throws if the goal has a command that the playground cannot run. */
export async function judgeTask(
  { goal }: PlayTask,
  recording: Recording,
  frame: Frame,
): Promise<readonly JudgedGoal[]> {
  const saved: Record<string, object> = {};
  const judged: JudgedGoal[] = [];
  for (const { words, sentence, miss } of goal) {
    if (words[0] === 'expect') {
      const isMet = await holds(words[1]!, { ...frame.snapshot, ...saved });
      judged.push({ isMet, sentence: sentence!, miss });
      continue;
    }
    // In `expect-exit 1 -- lost`, the exit code says that a write is lost. An `expect` on the saved result says so too.
    const command = words.slice(words.indexOf('--') + 1);
    saved[command[command.indexOf('--save') + 1]!] = results[command[0]!]!(frame, recording, command);
  }
  return judged;
}

async function holds(expression: string, input: object): Promise<boolean> {
  try {
    return (await jsonata(expression).evaluate(input)) === true;
  } catch {
    // JSONata refuses to compare null, which stands for a value that is not known.
    return false;
  }
}
