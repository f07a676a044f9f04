import type { LabRequest } from '../commands/command.ts';
import { canShow, type ShowOptions } from './show.ts';

/**
 * Shows one lab on a screen. Null if it has to be printed as lines: without a terminal, for several labs or engines, or with
 * `--ci`.
 */
export async function showLab(request: LabRequest, options: ShowOptions): Promise<number | null> {
  const { env } = process;
  const { asked } = request;
  const { action, names, all, ci, tap, junit, repeat, withoutFix } = asked;
  const isThrough = all || names.length !== 1 || ci || tap || junit !== null || repeat > 1 || withoutFix;
  if (action !== 'run' || isThrough || asked.engines.length > 1 || env['CI'] === 'true' || !canShow(env))
    return null;
  env['NODE_ENV'] = 'production';
  return await (await import('./lab-on-screen.ts')).runLabOnScreen(request, options);
}
