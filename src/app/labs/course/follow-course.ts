import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import type { CommandResult, LabAsked, LabRequest } from '../../cli/command.ts';
import type { TaskScreen } from '../aid.ts';
import { isLabFolder, openEach, openLab } from '../catalogue.ts';
import { requireLabOn } from '../choose-engines.ts';
import { listQuestions } from '../exercises/questions.ts';
import { blocksOf } from '../lab.ts';
import { openLabTasks, runLabAction } from '../labs.ts';
import { findCoursePosition, findDoneLabs, findStanding } from './standing.ts';
import { areOnlyTasksLeft, saveTourChoice } from './progress.ts';
import type { Host } from '../../cli/host.ts';
import { labAid } from '../lab-aid.ts';
import type { Output } from '../../cli/output.ts';
import { isForReader } from '../screens/show-lab.ts';

interface LabOutlets {
  readonly output: Output;
  readonly signal: AbortSignal;
  readonly showLab: Host['showLab'];
  readonly showTasks: TaskScreen | null;
  print(result: CommandResult): Promise<number>;
}

/**
 * Runs `replab lab`, on a screen if it can, and then the next labs for as long as the reader goes on. Returns the first exit
 * code that is not 0.
 */
export async function followCourse({ context, asked }: LabRequest, outlets: LabOutlets): Promise<number> {
  const { output, signal, showLab } = outlets;
  const { root } = context;
  const plainAid = labAid(context.signal, output);
  const showTasks = output.json || !plainAid.isInteractive ? null : outlets.showTasks;
  const aid = { ...plainAid, showTasks };
  const printLines = async (one: LabAsked): Promise<number> =>
    await outlets.print(await runLabAction(one, context, aid));
  if (output.json || showLab === undefined || !aid.isInteractive) return await printLines(asked);
  if (isForReader(asked) && isLabFolder(asked.dir, asked.names[0]!)) return await printLines(asked);
  if (asked.engines.length > 1)
    return await outlets.print(
      await runLabAction(asked, context, { ...aid, asksQuestions: isForReader(asked) }),
    );

  if (asked.action === 'next') saveTourChoice(root, asked.tour);
  // An engine and a report belong to the lab that the user has named.
  const askFor = (next: { readonly name: string } | null): LabAsked | null =>
    next === null
      ? null
      : { ...asked, action: 'run', names: [next.name], dir: null, engines: [], report: [] };
  let current = asked.action === 'next' ? askFor(findStanding(root, asked.tour).next) : asked;
  if (current === null) return await printLines(asked);
  let exit: number = exitCodes.ok;
  while (current !== null) {
    const wishes = { afterScreen: false, afterTasks: false };
    const name = current.names[0]!;
    const opensTasks =
      current === asked
        ? isForReader(asked) && asked.report.length === 0 && hasOnlyTasks(asked.dir, name)
        : hasOnlyTasks(null, name) || areOnlyTasksLeft(root, openLab(null, name));
    if (!opensTasks) {
      const request = { kind: 'lab', context, asked: current } as const;
      const shown = await showLab(request, output, signal, () => (wishes.afterScreen = true));
      if (shown === null && current === asked) return await printLines(asked);
      // Without a screen, as under a screen reader, the course goes on in lines, up to the end of this lab's tasks.
      const ended = shown ?? (await printLines({ ...current, action: 'step' }));
      if (shown === null)
        wishes.afterScreen = findDoneLabs(root).has(name) && openLab(null, name).tasks.length > 0;
      exit ||= ended;
      if (!wishes.afterScreen) break;
    }
    const lab = requireLabOn(openLab(current.dir, name), current.engines[0]);
    if (lab.tasks.length > 0) {
      const onGoOn = (): void => void (wishes.afterTasks = true);
      const ended = await outlets.print(
        await openLabTasks(current, context, { aid, isTour: asked.tour, onGoOn }),
      );
      exit ||= ended;
      if (!wishes.afterTasks) break;
    }
    signal.throwIfAborted();
    current = askFor(findCoursePosition(root, lab, asked.tour)?.next ?? null);
  }
  return exit;
}

/** False for a file with mistakes. The run reports them, together with those of the command lines. */
function hasOnlyTasks(dir: string | null, name: string): boolean {
  const [lab] = openEach([name], (one) => openLab(dir, one)).labs;
  return lab !== undefined && lab.tasks.length > 0 && blocksOf(lab).length + listQuestions(lab).length === 0;
}
