import { delimiter, join } from 'node:path';
import { isProgram } from './is-program.ts';

/**
 * A command that runs another command, so that the kernel kills it when its parent dies. A stopped process needs this,
 * since it cannot notice that its IPC channel has closed. Null where there is no such command: then the reaper must do
 * it.
 *
 * `setpriv` (util-linux) replaces itself with the program that it runs, so the pid stays the same. The kernel sends the
 * signal when the *thread* that spawned the process ends.
 */
export function parentDeathCommand(env: NodeJS.ProcessEnv = process.env): readonly string[] | null {
  if (process.platform !== 'linux' || env.REPLAB_NO_PDEATHSIG === '1') return null;
  const setpriv = (env.PATH ?? '')
    .split(delimiter)
    .map((dir) => join(dir, 'setpriv'))
    .find(isProgram);
  return setpriv === undefined ? null : [setpriv, '--pdeathsig', 'KILL', '--'];
}
