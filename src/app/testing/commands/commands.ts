import type { CommandTable } from '../../cli/application.ts';

/** The commands that test a user's program. */
export const testingCommands: CommandTable = {
  init: { group: 'testing', load: async () => (await import('./init.ts')).initCommand },
  run: { group: 'testing', load: async () => (await import('./run.ts')).runProgramCommand },
  drill: { group: 'testing', load: async () => (await import('./drill.ts')).drillCommand },
  sweep: { group: 'testing', load: async () => (await import('./sweep.ts')).sweepCommand },
};
