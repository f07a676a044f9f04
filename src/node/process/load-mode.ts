import type { RunnableMode } from '../../replication/mode.ts';
import type { ModeName } from '../../replication/modes.ts';
import type { ModeOptions } from '../../replication/protocol.ts';

const loaders: Readonly<Record<ModeName, (options: ModeOptions) => Promise<RunnableMode>>> = {
  'single-leader': async () =>
    (await import('../../replication/single-leader/runnable.ts')).runnableSingleLeader,
  'multi-leader': async (options) => (await import('./multi-leader/runnable.ts')).withConflictTools(options),
  leaderless: async () => (await import('../../replication/leaderless/runnable.ts')).runnableLeaderless,
};

/** Loads one mode, with its `Boot.tools`. A node pays neither time nor memory for the code of the others. */
export function loadMode(name: string, options: ModeOptions): Promise<RunnableMode> {
  if (!Object.hasOwn(loaders, name)) throw new Error(`there is no replication mode '${name}'`);
  return loaders[name as ModeName](options);
}
