import type { ModeName } from '../../src/replication/modes.ts';
import { wordsOf } from './advice/ways-out.ts';
import { cluster } from './replab.ts';

/** A cluster whose `type` runs command lines, and throws unless each exits 0. `start` may be a `reusedCluster()`. */
export async function startInMode(mode: ModeName, flags = '', start = cluster) {
  const own = await start('--mode', mode, ...wordsOf(flags));
  const type = async (...lines: readonly string[]): Promise<void> => {
    for (const line of lines) await own.ok(...wordsOf(line));
  };
  return { ...own, type };
}
