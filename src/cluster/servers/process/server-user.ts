/**
 * Some servers, such as PostgreSQL, refuse to run as root, but replab often runs as root in a container. This file finds a
 * prefix for their commands that changes the user. It tries `unshare --user …` first, and then `setpriv --reuid=65534 …`.
 */
import { ReplabError } from '../../control/errors/errors.ts';
import { parentDeathCommand } from '../../os/parent-death.ts';
import type { ServerRecipe } from '../server.ts';
import { runProgram } from './run-program.ts';

/** The user as which the programs of an engine run. */
export interface ServerUser {
  /** The words before each command. They replace themselves with the command, so its pid is that of the child. */
  readonly prefix: readonly string[];
  /** Gives a directory and its files to this user. */
  adopt(dir: string): Promise<void>;
}

/** The id of `nobody`. PostgreSQL looks its user up, and every system has this one. */
const nobodyId = 65534;

/** Root appears as another user in a namespace, and still owns its files. */
const inNamespace = ['unshare', '--user', `--map-user=${nobodyId}`, `--map-group=${nobodyId}`];

/** For containers that forbid namespaces. `dac_override` lets `nobody` enter the state directory, which is root's. */
const asNobody = [
  'setpriv',
  `--reuid=${nobodyId}`,
  `--regid=${nobodyId}`,
  '--clear-groups',
  '--inh-caps=+dac_override',
  '--ambient-caps=+dac_override',
];

/** access(2) ignores the capability without this bit. PostgreSQL calls it on its programs, which may be in root's cache. */
const keepingAccess = [...asNobody, '--securebits=+no_setuid_fixup'];

export async function chooseServerUser({
  refusesRoot,
}: Pick<ServerRecipe, 'refusesRoot'>): Promise<ServerUser> {
  // A change of the user clears the parent-death signal, so the command that sets this signal comes last in the prefix.
  const diesWithParent = parentDeathCommand() ?? [];
  if (refusesRoot !== true || process.getuid?.() !== 0)
    return { prefix: diesWithParent, adopt: async () => {} };
  if (await runs(inNamespace)) return { prefix: [...inNamespace, ...diesWithParent], adopt: async () => {} };

  const adopt = async (dir: string): Promise<void> =>
    void (await runProgram(['chown', '-R', `${nobodyId}:${nobodyId}`, dir]));
  // A container may forbid the secure bit. A server that is installed for all users runs without it.
  for (const words of [keepingAccess, asNobody])
    if (await runs(words)) return { prefix: [...words, ...diesWithParent], adopt };
  throw new ReplabError('unsupported', {
    detail:
      'This engine refuses to run as root, and neither `unshare` nor `setpriv` can change the user here',
    advice: 'Run replab as another user than root.',
  });
}

function runs(prefix: readonly string[]): Promise<boolean> {
  return runProgram(['true'], { prefix }).then(
    () => true,
    () => false,
  );
}
