import { accessSync, constants, existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { shortSocketDirs, socketFitsIn } from '../../../../cluster/state/state-dir.ts';
import { whyNotPrivate, whyRootUnsafe } from '../../../../cluster/state/trust.ts';
import type { Check, MachineFinding, ExaminedMachine } from './check.ts';

/** A cluster name of typical length. The check uses it to find out whether the paths of sockets fit. */
const usualName = 'replication-lab';

export const stateDirectoryCheck: Check = {
  title: 'State directory',
  look: (machine) => [writable(machine.root), ...socketPath(machine)],
};

function writable(root: string): MachineFinding {
  const there = nearestExisting(root);
  const trouble = (what: string): MachineFinding => ({
    level: 'trouble',
    what,
    fix: 'Make it writable for you, or set XDG_STATE_HOME to a directory that is.',
  });
  if (!statSync(there).isDirectory())
    return trouble(`${root} cannot be created: ${there} is not a directory.`);
  try {
    accessSync(there, constants.W_OK | constants.X_OK);
  } catch (error) {
    return trouble(`${there} cannot be written to (${(error as NodeJS.ErrnoException).code}).`);
  }
  if (there !== root) return { level: 'ok', what: `${root} does not exist yet, and replab can create it.` };
  const unsafe = whyRootUnsafe(root);
  if (unsafe !== null)
    return { level: 'trouble', what: `${root} cannot be trusted. ${unsafe.detail}.`, fix: unsafe.fix };
  const reason = whyNotPrivate(realpathSync(root));
  return reason === null
    ? { level: 'ok', what: `${root} is writable, and only you can use it.` }
    : {
        level: 'note',
        what: `${root}: ${reason.charAt(0).toLowerCase()}${reason.slice(1)}.`,
        fix: `\`chmod 700 ${root}\`.`,
      };
}

function socketPath({ root, env }: ExaminedMachine): readonly MachineFinding[] {
  if (socketFitsIn(join(root, usualName))) return [];
  const unsafe = shortSocketDirs(env).flatMap((dir): MachineFinding[] => {
    const reason = existsSync(dir) ? whyNotPrivate(dir) : null;
    return reason === null
      ? []
      : [
          {
            level: 'trouble',
            what: `Control sockets would go to ${dir}, which cannot be trusted. ${reason}.`,
            fix: 'Make it yours with mode 0700, or remove it; or set XDG_STATE_HOME to a shorter path.',
          },
        ];
  });
  const first = shortSocketDirs(env)[0]!;
  return unsafe.length > 0
    ? unsafe
    : [{ level: 'note', what: `Its path is too long for control sockets; they go to ${first}.` }];
}

export function nearestExisting(path: string): string {
  return existsSync(path) || dirname(path) === path ? path : nearestExisting(dirname(path));
}
