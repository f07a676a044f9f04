import type { CommandTable } from '../cli/application.ts';
import { clusterCommands } from '../commands/commands.ts';
import { labCommands } from '../labs/commands/commands.ts';
import { testingCommands } from '../testing/commands/commands.ts';
import { watchCommands } from '../watch/commands/commands.ts';

/** Every command. To add one, add a row to the table of its folder. */
export const commands: CommandTable = {
  ...labCommands,
  ...testingCommands,
  // The help lists the commands of a group in this order, and `status` stands before `watch`.
  status: clusterCommands['status']!,
  ...watchCommands,
  ...clusterCommands,
};

export const commandNames: readonly string[] = Object.keys(commands);
