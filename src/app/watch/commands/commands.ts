import type { CommandTable } from '../../cli/application.ts';

/** The commands of the live view. */
export const watchCommands: CommandTable = {
  watch: { group: 'status', load: async () => (await import('./watch.ts')).watchCommand },
};
