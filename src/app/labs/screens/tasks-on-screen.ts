import type { TaskScreen } from '../aid.ts';
import { wantsMotion } from '../../watch/slow-motion.ts';
import { openTaskScreen } from './task/screen.ts';
import { completeLine } from '../../cli/complete/complete-line.ts';
import { wantsColour } from '../../cli/output.ts';
import type { ShowOptions } from '../../watch/commands/show.ts';

export function runTasksOnScreen(
  [works, words]: Parameters<TaskScreen>,
  { signal, onOpen }: Pick<ShowOptions, 'signal' | 'onOpen'>,
): ReturnType<TaskScreen> {
  const { stdin, stdout, env } = process;
  const colour = wantsColour(stdout, env);
  return openTaskScreen(works, words, {
    stdin,
    stdout,
    colour,
    hasMotion: wantsMotion(env),
    signal,
    onOpen,
    complete: completeLine,
  });
}
