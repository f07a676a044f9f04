/** Leads a reader at a terminal through one lab and its tasks, and then through the next labs for as long as the reader goes on. */
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import type { CommandResult, Context } from '../../cli/command.ts';
import { canOpenScreen } from '../../cli/screen-io.ts';
import type { LabAid } from '../aid.ts';
import type { LabAsked } from '../asked.ts';
import { openEach, openLab } from '../catalogue.ts';
import { requireLabOn } from '../choose-engines.ts';
import { listQuestions } from '../questions/questions.ts';
import { blocksOf } from '../lab.ts';
import { openLabTasks, runLabAction } from '../labs.ts';
import { runLabOnScreen, type LabShown } from '../screens/lab-on-screen.ts';
import { areOnlyTasksLeft, saveTourChoice } from './progress.ts';
import { findCoursePosition, findDoneLabs, findStanding } from './standing.ts';

/** For `lab next`, and for `lab run` with one lab. The result has the first exit code that is not 0. */
export async function followCourse(asked: LabAsked, context: Context, aid: LabAid): Promise<CommandResult> {
  const { root, signal } = context;
  if (asked.action === 'next') saveTourChoice(root, asked.tour);
  // An engine and a report belong to the lab that the user has named.
  const askFor = (next: { readonly name: string } | null): LabAsked | null =>
    next === null
      ? null
      : { ...asked, action: 'run', names: [next.name], dir: null, engines: [], report: [] };
  let current = asked.action === 'next' ? askFor(findStanding(root, asked.tour).next) : asked;
  if (current === null) return await runLabAction(asked, context, aid);

  let exit: number = exitCodes.ok;
  while (current !== null) {
    const name = current.names[0]!;
    const opensTasks =
      current === asked
        ? asked.report.length === 0 && hasOnlyTasks(asked.dir, name)
        : hasOnlyTasks(null, name) || areOnlyTasksLeft(root, openLab(null, name));
    if (!opensTasks) {
      const onScreen = canOpenScreen(context) ? await runLabOnScreen(current, context, aid) : null;
      if (onScreen === null && current === asked) return await runLabAction(asked, context, aid);
      const shown = onScreen ?? (await stepInLines(current, context, aid));
      exit ||= shown.exit;
      if (!shown.isGoingOn) break;
    }

    const lab = requireLabOn(openLab(current.dir, name), current.engines[0]);
    if (lab.tasks.length > 0) {
      const shown = await askTasks(current, context, aid);
      exit ||= shown.exit;
      if (!shown.isGoingOn) break;
    }

    signal.throwIfAborted();
    current = askFor(findCoursePosition(root, lab, asked.tour)?.next ?? null);
  }
  return { kind: 'shown', exit };
}

/** Without a screen, as under a screen reader, the course goes on in lines, up to the end of this lab's tasks. */
async function stepInLines(asked: LabAsked, context: Context, aid: LabAid): Promise<LabShown> {
  const name = asked.names[0]!;
  const exit = await context.terminal.print(await runLabAction({ ...asked, action: 'step' }, context, aid));
  return { exit, isGoingOn: findDoneLabs(context.root).has(name) && openLab(null, name).tasks.length > 0 };
}

async function askTasks(asked: LabAsked, context: Context, aid: LabAid): Promise<LabShown> {
  let isGoingOn = false;
  const onGoOn = (): void => void (isGoingOn = true);
  const tasks = await openLabTasks(asked, context, { aid, isTour: asked.tour, onGoOn });
  const exit = await context.terminal.print(tasks);
  return { exit, isGoingOn };
}

/** False for a file with mistakes. The run reports them, together with those of the command lines. */
function hasOnlyTasks(dir: string | null, name: string): boolean {
  const [lab] = openEach([name], (one) => openLab(dir, one)).labs;
  return lab !== undefined && lab.tasks.length > 0 && blocksOf(lab).length + listQuestions(lab).length === 0;
}
