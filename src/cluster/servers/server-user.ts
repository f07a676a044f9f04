import { ReplabError } from '../control/errors/errors.ts';
import { parentDeathCommand } from './parent-death.ts';
import type { ServerRecipe } from './server.ts';
import { runProgram } from './run-program.ts';

/** The user as which the programs of an engine run. */
export interface ServerUser {
  /** The words before each command. They replace themselves with the command, so its pid is that of the child. */
  readonly prefix: readonly string[];
  /** Gives a directory and its files to this user. */
  adopt(dir: string): Promise<void>;
}

/** The id of `nobody`. PostgreSQL looks its user up, and every system has this one. */
const id = 65534;

/** Root appears as another user in a namespace, and still owns its files. */
const inNamespace = ['unshare', '--user', `--map-user=${id}`, `--map-group=${id}`];

/** Containers often forbid namespaces. The capability lets the user through the state directory, which is root's alone. */
const asNobody = [
  'setpriv',
  `--reuid=${id}`,
  `--regid=${id}`,
  '--clear-groups',
  '--inh-caps=+dac_override',
  '--ambient-caps=+dac_override',
];

export async function chooseServerUser({
  refusesRoot,
}: Pick<ServerRecipe, 'refusesRoot'>): Promise<ServerUser> {
  // A change of the user clears the signal for the parent's death, so that comes last.
  const mortal = parentDeathCommand() ?? [];
  if (refusesRoot !== true || process.getuid?.() !== 0) return { prefix: mortal, adopt: async () => {} };
  if (await runs(inNamespace)) return { prefix: [...inNamespace, ...mortal], adopt: async () => {} };
  if (await runs(asNobody))
    return {
      prefix: [...asNobody, ...mortal],
      adopt: async (dir) => void (await runProgram(['chown', '-R', `${id}:${id}`, dir])),
    };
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
