import { ReplabError } from '../../control/errors/errors.ts';
import { copyFiles } from '../disks/copy-files.ts';
import { nothingSynced, type EngineDisk, type NodeRunner } from '../node-runner.ts';
import { ServerProcess, type ServerWorld } from './server-process.ts';

/** A new node may copy much data over a slow link before its server starts. */
const bootMs = 3_600_000;

/** A folder whose files replab does not know. */
export const plainDisk: EngineDisk = {
  copy: copyFiles,
  sync: () => Promise.resolve(nothingSynced),
  loseUnsynced() {
    throw new ReplabError('unsupported', {
      detail: 'replab does not know which data a real engine has synced',
      advice: 'Use the built-in nodes for this fault.',
    });
  },
};

/** Lets the supervisor run the servers of a real engine as nodes. */
export function createServerRunner(world: ServerWorld): NodeRunner {
  return {
    bootMs,
    services: world.recipe.services,
    dialsFromOwnAddress: world.recipe.dialsFromOwnAddress,
    start: (options) => new ServerProcess(options, world),
    disk: plainDisk,
  };
}
