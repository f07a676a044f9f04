import { constants, cp, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { ReplabError } from '../control/errors/errors.ts';
import { nothingSynced, type NodeRunner } from './node-runner.ts';
import { ServerProcess, type ServerWorld } from './server-process.ts';

/** A new node may copy much data over a slow link before its server starts. */
const bootMs = 3_600_000;

/**
 * Without this mode, Node.js truncates the new file, and ext4 then writes the copy to the disk at once. Deleting it
 * takes up to 50 times as long.
 */
export const newFileCopyMode: number = constants.COPYFILE_EXCL;

/** Lets the supervisor run the servers of a real engine as nodes. */
export function createServerRunner(world: ServerWorld): NodeRunner {
  return {
    bootMs,
    services: world.recipe.services,
    dialsFromOwnAddress: world.recipe.dialsFromOwnAddress,
    start: (options) => new ServerProcess(options, world),
    disk: {
      copy: copyFiles,
      sync: () => Promise.resolve(nothingSynced),
      loseUnsynced() {
        throw new ReplabError('unsupported', {
          detail: 'replab does not know which data a real engine has synced',
          advice: 'Use the built-in nodes for this fault.',
        });
      },
    },
  };
}

async function copyFiles(from: string, to: string): Promise<number> {
  // A socket belongs to a running process, and cannot be copied.
  await cp(from, to, {
    recursive: true,
    mode: newFileCopyMode,
    filter: async (path) => !(await stat(path)).isSocket(),
  });
  const names = await readdir(to, { recursive: true });
  const files = await Promise.all(names.map((name) => stat(join(to, name))));
  return files.reduce((sum, file) => sum + (file.isFile() ? file.size : 0), 0);
}
