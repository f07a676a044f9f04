import { delimiter, join } from 'node:path';
import { isProgram } from './is-program.ts';

/**
 * A prefix for a command, `setpriv --pdeathsig KILL --`, with which the kernel kills the process when its parent dies. A
 * paused node needs this, since it cannot notice that its IPC channel has closed. Null where there is no `setpriv`, or with
 * `REPLAB_NO_PDEATHSIG=1`, which tests use. Then a helper process of the supervisor, the reaper, kills the nodes.
 *
 * `setpriv` (util-linux) replaces itself with the program that it runs, so the pid stays the same. The kernel sends the
 * signal when the *thread* that spawned the process ends, so start nodes only from the main thread.
 */
export function parentDeathCommand(env: NodeJS.ProcessEnv = process.env): readonly string[] | null {
  if (process.platform !== 'linux' || env.REPLAB_NO_PDEATHSIG === '1') return null;
  const setpriv = (env.PATH ?? '')
    .split(delimiter)
    .map((dir) => join(dir, 'setpriv'))
    .find(isProgram);
  return setpriv === undefined ? null : [setpriv, '--pdeathsig', 'KILL', '--'];
}
