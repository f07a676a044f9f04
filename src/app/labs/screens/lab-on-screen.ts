import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import { foldLine } from '../../../lib/fold.ts';
import type { Context } from '../../cli/command.ts';
import { prepareScreen } from '../../cli/screen-io.ts';
import type { LabAid } from '../aid.ts';
import type { LabAsked } from '../asked.ts';
import { wordFor } from '../catalogue.ts';
import type { LabPlayer } from '../player/lab-player.ts';
import { blocksOf, labelOfLab, type Lab } from '../lab.ts';
import { openLabReport } from '../output/lab-report.ts';
import { openLabPlayer } from '../labs.ts';
import { openPageOfPlayer } from '../player/open-page.ts';
import { describeCoursePosition } from '../course/further-work.ts';
import { findCoursePosition, findDoneLabs, type CoursePosition } from '../course/standing.ts';
import { noProgress, readProgress, saveProgress, type LabProgress } from '../course/progress.ts';
import { saidWithBusy } from '../run/step-output.ts';
import { exitOf } from '../verdict.ts';

/** How a lab on a screen has ended. */
export interface LabShown {
  readonly exit: number;
  /** The reader has asked for what comes next. */
  readonly isGoingOn: boolean;
}

/** Shows a lab, and then prints how it ended. Null for a lab that has only tasks, and so no commands for the screen. */
export async function runLabOnScreen(
  asked: LabAsked,
  context: Context,
  aid: LabAid,
): Promise<LabShown | null> {
  const {
    signal,
    terminal: { output },
  } = context;
  const io = prepareScreen(context);
  const { openLabScreen } = await import('./lab/screen.ts');
  const report = await openLabReport(asked.report, context, asked.scene);
  const player = await openLabPlayer(asked, context, aid, report);
  const { lab } = player;
  if (blocksOf(lab).length === 0 && player.chapters[0]!.question === null) return null;
  const position = findPositionOnceDone(context.root, lab, asked.tour);
  let progress = readProgress(context.root)[labelOfLab(lab)] ?? noProgress;
  let predictions: readonly (number | null)[] = [];
  let pageNote: string | null = null;
  let isGoingOn = false;
  try {
    const ending = await openLabScreen(player, progress, {
      ...io,
      called: aid.calledElsewhere,
      position,
      openPage: async (chosen) => (pageNote = await openPageOfPlayer(player, chosen, context)),
      onEnd(reached, chosen) {
        [progress, predictions] = [reached, chosen];
        saveProgress(context.root, lab, reached);
      },
    });
    isGoingOn = ending === 'go-on';
  } catch (error) {
    // The lines below say how to continue, which the general advice after Ctrl-C does not.
    if (signal.aborted || !(error instanceof ReplabError) || error.code !== 'interrupted') throw error;
    return { exit: exitCodes.interrupted, isGoingOn: false };
  } finally {
    const { dir, left } = await player.close(predictions);
    const said = [
      ...describeLeaving(player, progress, isGoingOn ? null : position, aid.called),
      ...describeFailures(player, aid.width),
      dir === null ? null : `What happened is kept in ${dir}`,
      left,
      pageNote,
      await report?.write(),
    ].filter((line) => typeof line === 'string');
    if (!output.quiet) output.err(`${output.style.dim(said.join('\n'))}\n`);
  }
  return { exit: player.verdict === 'interrupted' ? exitCodes.ok : exitOf[player.verdict], isGoingOn };
}

function findPositionOnceDone(root: string, lab: Lab, isTour: boolean): CoursePosition | null {
  const position = findCoursePosition(root, lab, isTour);
  return position === null || lab.tasks.length > 0 || findDoneLabs(root).has(lab.name)
    ? position
    : { ...position, done: position.done + 1 };
}

function describeFailures({ lab, failures }: LabPlayer, width: number): readonly string[] {
  return failures
    .filter(({ verdict }) => verdict !== 'interrupted')
    .flatMap((step) => [
      `${lab.file}:${step.line}`,
      ...saidWithBusy(step)
        .split('\n')
        .flatMap((line) => foldLine(`  ${line}`, width)),
    ]);
}

function describeLeaving(
  { lab, chapters }: LabPlayer,
  { chapter, answers }: LabProgress,
  position: CoursePosition | null,
  called: string,
): readonly string[] {
  const asked = answers.filter((one) => one !== null);
  const right = asked.filter((one) => one).length;
  const score = asked.length === 0 ? '' : ` Right predictions: ${right} of ${asked.length}.`;
  if (chapter >= chapters.length && lab.tasks.length > 0)
    return [`You finished the questions of ${lab.name}.${score}`, 'Its tasks come next.'];
  if (chapter >= chapters.length)
    return [`You finished the lab ${lab.name}.${score}`, ...describeCoursePosition(position, called)];
  const hasQuestion = chapters[chapter]!.question !== null;
  const place = hasQuestion ? ` at question ${chapter + 1} of ${chapters.length}` : '';
  return [
    `You left the lab ${lab.name}${place}.${score}`,
    'To continue:',
    `  ${called} lab ${position?.track === 'tour' ? 'next --tour' : `run ${wordFor(lab)}`}`,
  ];
}
