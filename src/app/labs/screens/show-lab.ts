import type { LabAsked, LabRequest } from '../../cli/command.ts';
import type { TaskScreen } from '../aid.ts';
import { canShow, type ShowOptions } from '../../watch/commands/show.ts';

/**
 * Shows one lab on a screen. Null if it has to be printed as lines: without a terminal, for several labs, or with
 * `--ci`.
 */
export async function showLab(request: LabRequest, options: ShowOptions): Promise<number | null> {
  const { env } = process;
  if (!isForReader(request.asked) || env['CI'] === 'true' || !canShow(env)) return null;
  env['NODE_ENV'] = 'production';
  return await (await import('./lab-on-screen.ts')).runLabOnScreen(request, options);
}

/** The command line asks for one lab, and for nothing that only a run without a reader gives. */
export function isForReader({ action, names, all, ci, tap, junit, repeat, withoutFix }: LabAsked): boolean {
  const isThrough = all || names.length !== 1 || ci || tap || junit !== null || repeat > 1 || withoutFix;
  return action === 'run' && !isThrough;
}

/** Null if tasks have to be asked in lines. */
export function findTaskScreen(options: Pick<ShowOptions, 'signal' | 'onOpen'>): TaskScreen | null {
  const { env } = process;
  if (!canShow(env)) return null;
  return async (...tasks) => {
    env['NODE_ENV'] = 'production';
    return await (await import('./tasks-on-screen.ts')).runTasksOnScreen(tasks, options);
  };
}
