import { existsSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { paths, shortSocketDirs } from '../../../../cluster/state/state-dir.ts';
import type { Check, MachineFinding, ExaminedMachine } from './check.ts';
import { listNames } from '../../../../cluster/recording/files.ts';

/**
 * Finds sockets on which no process listens: in the directories of the clusters, and in the directories for sockets
 * whose own path would be too long.
 */
export const socketsCheck: Check = {
  title: 'Sockets',
  async look(machine) {
    const dead: string[] = [];
    for (const path of socketsOf(machine)) if (await isDead(path)) dead.push(path);
    if (dead.length === 0) return [{ level: 'ok', what: 'There are no unused sockets.' }];
    return dead.map((path): MachineFinding => ({
      level: 'left',
      what: `No process listens on ${path}.`,
      remove: () => rmSync(path, { force: true }),
    }));
  },
};

function socketsOf({ root, env }: ExaminedMachine): readonly string[] {
  const own = listNames(root).map((name) => paths.socket(join(root, name)));
  const short = shortSocketDirs(env).flatMap((dir) =>
    listNames(dir)
      .filter((name) => /^[0-9a-f]{8}\.sock$/.test(name))
      .map((name) => join(dir, name)),
  );
  return [...own.filter((path) => existsSync(path)), ...short];
}

/**
 * The kernel refuses the connection if no process listens. Other errors do not prove that, so the socket then stays.
 */
async function isDead(path: string): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const socket = connect(path);
  socket.once('connect', () => resolve(false));
  socket.once('error', (error: NodeJS.ErrnoException) => resolve(error.code === 'ECONNREFUSED'));
  const isRefused = await promise;
  socket.destroy();
  return isRefused;
}
