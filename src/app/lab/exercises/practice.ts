import { setImmediate as nextTurn } from 'node:timers/promises';
import { exitCodes, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import type { CommandResult } from '../../commands/command.ts';
import type { LabAid, TaskScreen } from '../aid.ts';
import type { LabPlayerSettings } from '../player/lab-player.ts';
import type { Lab } from '../lab.ts';
import { describeFurtherWork } from '../course/further-work.ts';
import { findCoursePosition, labelCoursePosition } from '../course/standing.ts';
import { markLabDone } from '../course/progress.ts';
import { tellLabFinished } from '../course/standing-text.ts';
import { Talk, type Talking } from './talk.ts';
import { TaskSession } from './task-session.ts';
import { TaskWork, type TaskWorkOptions } from './task-work.ts';

export interface PracticeOptions {
  readonly aid: LabAid;
  readonly isTour: boolean;
  /** Called when the reader asks for the next lab. */
  onGoOn(): void;
}

/** Gives a reader of the course the tasks of a lab. Unlike `lab solve`, it writes no file. */
export function practiseTasks(
  lab: Lab,
  settings: LabPlayerSettings,
  options: PracticeOptions,
): CommandResult {
  const { aid, isTour } = options;
  const { root, signal } = settings;
  const position = findCoursePosition(root, lab, isTour);
  const solved = lab.tasks.map(() => false);
  const tasks = lab.tasks.map((task, i): TaskWorkOptions => ({
    lab,
    task,
    settings,
    keep: ({ verdict }) => (solved[i] = verdict === 'right'),
  }));
  let exit: ExitCode = exitCodes.ok;
  const staysOpen = `The tasks of ${lab.name} stay open. To skip a task, type \`done\` in it.`;

  async function* onScreen(showTasks: TaskScreen): Talking {
    const around = {
      position: position && labelCoursePosition(position),
      following: position?.next ? 'next lab' : 'leave',
      closing: position?.track === 'course' ? describeFurtherWork(position, 'replab').join() : '',
    };
    const ending = await showTasks(
      tasks.map((one) => new TaskWork(one)),
      around,
    );
    const isThrough = ending === 'go-on';
    if (ending === 'interrupt') exit = exitCodes.interrupted;
    if (!isThrough && solved.includes(false)) {
      yield { json: null, text: () => aid.readable(staysOpen) };
      return;
    }
    markLabDone(root, lab);
    if (isThrough && position?.next) options.onGoOn();
    else yield tellLabFinished(root, lab, aid, isTour);
  }

  async function* inLines(): Talking {
    const typed = aid.typed('> ');
    try {
      const talk = new Talk(aid, typed, signal);
      for (const one of tasks)
        yield* new TaskSession({ ...one, talk, calledElsewhere: aid.calledElsewhere }, []).solve();
      if (talk.isOver && solved.includes(false)) {
        yield talk.text(staysOpen);
        return;
      }
      markLabDone(root, lab);
      yield tellLabFinished(root, lab, aid, isTour);
      if (talk.isOver || !position?.next) return;
      yield talk.output('Press Enter to open it, or type `quit`.', 'dim');
      if ((await typed.next())?.trim() === '') options.onGoOn();
      signal.throwIfAborted();
    } finally {
      typed.close();
      // Node.js stops reading the terminal a tick later, and the next lab has to get all keys.
      await nextTurn();
    }
  }
  return { kind: 'stream', items: aid.showTasks ? onScreen(aid.showTasks) : inLines(), exit: () => exit };
}
