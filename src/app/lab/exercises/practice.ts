import { setImmediate as nextTurn } from 'node:timers/promises';
import type { CommandResult } from '../../commands/command.ts';
import type { LabAid } from '../aid.ts';
import type { LabPlayerSettings } from '../lab-player.ts';
import type { Lab } from '../lab.ts';
import { findCoursePlace } from '../standing.ts';
import { markLabDone } from '../progress.ts';
import { tellLabFinished } from '../standing-text.ts';
import { Talk, type Talking } from './talk.ts';
import { TaskSession } from './task-session.ts';

/** Gives a reader of the course the tasks of a lab. Unlike `lab solve`, it writes no file. */
export function practiseTasks(
  lab: Lab,
  settings: LabPlayerSettings,
  aid: LabAid,
  onGoOn: () => void,
): CommandResult {
  const { calledElsewhere } = aid;
  const { root, signal } = settings;
  async function* items(): Talking {
    const typed = aid.typed('> ');
    try {
      const talk = new Talk(aid, typed, signal);
      const solved = lab.tasks.map(() => false);
      for (const [i, task] of lab.tasks.entries()) {
        const options = { lab, task, talk, settings, calledElsewhere };
        yield* new TaskSession(
          { ...options, keep: ({ verdict }) => (solved[i] = verdict === 'right') },
          [],
        ).solve();
      }
      if (talk.isOver && solved.includes(false)) {
        yield talk.text(`The tasks of ${lab.name} stay open. To skip a task, type \`done\` in it.`);
        return;
      }
      markLabDone(root, lab);
      yield tellLabFinished(root, lab, aid);
      if (talk.isOver || !findCoursePlace(root, lab)?.next) return;
      yield talk.output('Press Enter to open it, or type `quit`.', 'dim');
      if ((await typed.next())?.trim() === '') onGoOn();
      signal.throwIfAborted();
    } finally {
      typed.close();
      // Node.js stops reading the terminal a tick later. A screen that opened before that would get no keys.
      await nextTurn();
    }
  }
  return { kind: 'stream', items: items() };
}
