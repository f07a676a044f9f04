import { recordStory } from '../../../../src/app/labs/playground/session.ts';
import { judgeTask, startTask, type PlayTask } from '../../../../src/app/labs/playground/task.ts';

function listOrders(lines: readonly string[]): string[][] {
  if (lines.length === 0) return [[]];
  return lines.flatMap((line, i) => listOrders(lines.toSpliced(i, 1)).map((rest) => [line, ...rest]));
}

export async function isSolved(task: PlayTask, lines: readonly string[]) {
  const recording = recordStory(startTask(task, lines));
  const goals = await judgeTask(task, recording, recording.frames.at(-1)!);
  return goals.every(({ isMet }) => isMet);
}

/** The playground's verdict on each order of a task's commands. */
export function judgeOrders(task: PlayTask) {
  return Promise.all(
    listOrders(task.commands).map(async (lines) => ({ lines, isSolved: await isSolved(task, lines) })),
  );
}
