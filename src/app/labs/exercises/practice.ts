/**
 * Gives a learner the tasks at the end of a lab. A lab is one lesson of replab's course on replication. A task is a goal
 * to reach by typing commands against a live cluster, such as "Cause an unnecessary failover".
 *
 * For example, a learner solves the first of two tasks. If they skip the second with `done`, the lab is recorded as
 * done, and the next lab is offered. If they type `quit` instead, the lab stays open. Only that progress is saved: unlike
 * `replab lab solve`, this writes no file of answers for a teacher.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { exitCodes, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import type { CommandResult } from '../../cli/command.ts';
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
  /** Input and output: the terminal, or a pipe. */
  readonly aid: LabAid;
  /** The learner follows the tour, a short selection of labs, instead of the whole course. */
  readonly isTour: boolean;
  /** Called when the learner asks for the next lab. */
  onGoOn(): void;
}

/** Returns a stream of output. The dialogue with the learner runs while the caller prints it. */
export function practiseTasks(
  lab: Lab,
  settings: LabPlayerSettings,
  options: PracticeOptions,
): CommandResult {
  const { aid, isTour } = options;
  const { root, signal } = settings;
  // Where the lab stands in the course, and which lab is next. Null for a lab outside the course.
  const position = findCoursePosition(root, lab, isTour);
  const isSolved = lab.tasks.map(() => false);
  const tasks = lab.tasks.map((task, i): TaskWorkOptions => ({
    lab,
    task,
    settings,
    // Called after each change of the learner's answer, and after each check of it.
    keep: ({ verdict }) => (isSolved[i] = verdict === 'right'),
  }));
  let exit: ExitCode = exitCodes.ok;
  const staysOpen = `The tasks of ${lab.name} stay open. To skip a task, type \`done\` in it.`;

  /** The dialogue on a full screen, which `showTasks` runs. */
  async function* askOnScreen(showTasks: TaskScreen): Talking {
    const labels = {
      position: position && labelCoursePosition(position),
      following: position?.next ? 'next lab' : 'leave',
      closing: position?.track === 'course' ? describeFurtherWork(position, 'replab').join() : '',
    };
    const works = tasks.map((task) => new TaskWork(task));
    const ending = await showTasks(works, labels);
    if (ending === 'interrupt') exit = exitCodes.interrupted;

    const hasLeftEarly = ending !== 'go-on';
    if (hasLeftEarly && isSolved.includes(false)) {
      yield { json: null, text: () => aid.readable(staysOpen) };
      return;
    }
    markLabDone(root, lab);
    if (!hasLeftEarly && position?.next) options.onGoOn();
    else yield tellLabFinished(root, lab, aid, isTour);
  }

  /** The dialogue line by line, for pipes, screen readers, and terminals that cannot show a screen. */
  async function* askInLines(): Talking {
    const input = aid.typed('> ');
    try {
      const talk = new Talk(aid, input, signal);
      for (const task of tasks)
        yield* new TaskSession({ ...task, talk, calledElsewhere: aid.calledElsewhere }, []).solve();

      // `isOver`: the learner has typed `quit`, or the input has ended.
      if (talk.isOver && isSolved.includes(false)) {
        yield talk.text(staysOpen);
        return;
      }
      markLabDone(root, lab);
      yield tellLabFinished(root, lab, aid, isTour);
      if (talk.isOver || !position?.next) return;
      yield talk.output('Press Enter to open it, or type `quit`.', 'dim');
      if ((await input.next())?.trim() === '') options.onGoOn();
      signal.throwIfAborted();
    } finally {
      input.close();
      // Node.js stops reading the terminal only a tick later. Wait for that, so that the next lab gets every keystroke.
      await nextTurn();
    }
  }

  const items = aid.showTasks ? askOnScreen(aid.showTasks) : askInLines();
  return { kind: 'stream', items, exit: () => exit };
}
