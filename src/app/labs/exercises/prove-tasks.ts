import { join } from 'node:path';
import type { LabPlayerSettings } from '../player/lab-player.ts';
import type { LabRun, LabStep } from '../run/lab-run.ts';
import { noStep, errorStep } from '../run/other-steps.ts';
import type { LabVerdict } from '../verdict.ts';
import { judgeTask, type JudgedTask, type TaskAttempt } from './judge-task.ts';
import { answerWords, type AnswerVerdict, type LabTask } from './task.ts';

interface Proof {
  readonly line: number;
  readonly subject: string;
  readonly lines: readonly string[];
  readonly expected: AnswerVerdict;
}

/**
 * Proves for each task that an empty answer is wrong, and that each example gets the verdict that its mark names. Ends at
 * the first step that does not pass. The artifacts of that step go to `task/` in the folder of the run. The steps do not
 * contain the commands of the examples.
 */
export async function proveTasks(
  { lab, runDir }: LabRun,
  settings: LabPlayerSettings,
  add: (step: LabStep) => void,
): Promise<void> {
  for (const task of lab.tasks) {
    const step = { ...noStep, kind: 'task', line: task.line, text: task.title } as const;
    for (const { line, subject, lines, expected } of listProofs(task)) {
      const began = performance.now();
      const onJudged: TaskAttempt['onJudged'] = (one, own) => {
        if (one.verdict !== expected) own.collect(join(runDir.dir, 'task'));
      };
      const mistakes: unknown[] = [];
      const onMistake = (error: unknown): void => void mistakes.push(error);
      const judged = await judgeTask({ lab, task, lines, onJudged, onMistake }, settings);
      if (mistakes.length > 0) return add(errorStep(mistakes[0]));
      const verdict = judgeProof(judged, expected);
      const said =
        verdict === 'passed'
          ? [`${subject} is ${expected}`]
          : [
              `${subject}${lines.length > 0 && judged.step !== null ? ` in line ${line}` : ''}: ${answerWords[judged.verdict]}; expected ${expected}`,
              judged.why,
              judged.step?.said,
              // The judge has ruled out a stall before it calls an answer wrong.
              judged.verdict === 'unknown' ? judged.step?.busy : null,
            ];
      const ms = Math.round(performance.now() - began);
      const at = verdict === 'passed' ? line : (judged.step?.line ?? line);
      add({ ...step, line: at, verdict, ms, said: said.filter((one) => typeof one === 'string').join('\n') });
      if (verdict !== 'passed') return;
    }
    if (task.examples.some(({ mark }) => mark === 'solution')) continue;
    add({ ...step, verdict: 'inconclusive', said: 'no `solution` block shows that the goal can be reached' });
    return;
  }
}

function listProofs({ line, examples }: LabTask): readonly Proof[] {
  return [
    { line, subject: 'an empty answer', lines: [], expected: 'wrong' },
    ...examples.map((example): Proof => ({
      line: example.line,
      subject: example.mark === 'solution' ? 'the solution' : 'the wrong example',
      lines: example.commands.map(({ text }) => text),
      expected: example.mark === 'solution' ? 'right' : 'wrong',
    })),
  ];
}

function judgeProof({ verdict, step }: JudgedTask, expected: AnswerVerdict): LabVerdict {
  if (verdict === expected) return 'passed';
  return verdict === 'unknown' ? (step?.verdict ?? 'inconclusive') : 'failed';
}
