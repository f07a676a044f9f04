import type { LabRequest } from '../commands/command.ts';
import { exitCodes } from '../../cluster/control/errors/exit-codes.ts';
import { blocksOf, labelOfLab } from '../lab/lab.ts';
import type { LabProgress } from '../lab/progress.ts';
import { foldLine } from '../../lib/fold.ts';
import { canShow, type ShowOptions } from './show.ts';
import { wantsColour } from './output.ts';

/**
 * Shows one lab on a screen. Null if it has to be printed as lines: without a terminal, for several labs or engines, or with
 * `--ci`.
 */
export async function showLab(
  { context, asked }: LabRequest,
  { output, signal, onOpen }: ShowOptions,
): Promise<number | null> {
  const { stdin, stdout, env } = process;
  const { action, names, all, ci, tap, junit, repeat, withoutFix } = asked;
  const isThrough = all || names.length !== 1 || ci || tap || junit !== null || repeat > 1 || withoutFix;
  if (action !== 'run' || isThrough || asked.engines.length > 1 || env['CI'] === 'true' || !canShow(env))
    return null;
  env['NODE_ENV'] = 'production';
  const [{ openLabScreen }, { openCourse }, { wordFor }, { exitOf }, { labAid }, progress, { saidWithBusy }] =
    await Promise.all([
      import('../tui/lab/screen.ts'),
      import('../lab/labs.ts'),
      import('../lab/catalogue.ts'),
      import('../lab/verdict.ts'),
      import('./lab-aid.ts'),
      import('../lab/progress.ts'),
      import('../lab/step-output.ts'),
    ]);
  const aid = labAid(signal, output);
  const { called } = aid;
  const report = await (await import('../lab/lab-report.ts')).openLabReport(asked.report, context);
  const course = await openCourse(asked, context, aid, report);
  const { lab } = course;
  // A lab that has only tasks has no commands for the screen.
  if (blocksOf(lab).length === 0) return null;
  const colour = wantsColour(stdout, env);
  const before = progress.readProgress(context.root)[labelOfLab(lab)] ?? progress.noProgress;
  const said: string[] = [];
  let predictions: readonly (number | null)[] = [];
  try {
    const onEnd = (came: LabProgress, chosen: typeof predictions): void => {
      predictions = chosen;
      progress.saveProgress(context.root, lab, came);
      said.push(leftText(lab.name, `${called} lab run ${wordFor(lab)}`, came, course.chapters.length));
    };
    await openLabScreen(course, before, false, {
      stdin,
      stdout,
      colour,
      called: aid.calledElsewhere,
      signal,
      onOpen,
      onEnd,
    });
  } finally {
    const { dir, left } = await course.close(predictions);
    for (const one of course.failures) {
      if (one.verdict === 'interrupted') continue;
      said.push(`${lab.file}:${one.line}`);
      said.push(
        ...saidWithBusy(one)
          .split('\n')
          .flatMap((line) => foldLine(`  ${line}`, aid.width)),
      );
    }
    if (dir !== null) said.push(`What happened is kept in ${dir}`);
    if (left !== null) said.push(left);
    said.push(...[await report?.write()].filter((line) => typeof line === 'string'));
    if (!output.quiet) output.err(`${output.style.dim(said.join('\n'))}\n`);
  }
  return course.verdict === 'interrupted' ? exitCodes.ok : exitOf[course.verdict];
}

function leftText(
  name: string,
  command: string,
  { chapter, answers }: LabProgress,
  chapters: number,
): string {
  const asked = answers.filter((one) => one !== null);
  const right = asked.filter((one) => one).length;
  const score = asked.length === 0 ? '' : ` Right predictions: ${right} of ${asked.length}.`;
  return chapter >= chapters
    ? `You finished the lab ${name}.${score}`
    : `You left the lab ${name} at question ${chapter + 1} of ${chapters}.${score}\nTo continue:\n  ${command}`;
}
