import type { RespCommand } from './command.ts';
import { connectionCommands } from './connection.ts';
import { counterCommands } from './counters.ts';
import { keyCommands } from './keys.ts';
import { rlDataCommands } from './rl-data.ts';
import { rlNodeCommands } from './rl-node.ts';
import { rlSqlCommands } from './rl-sql.ts';
import { serverCommands } from './server.ts';
import { transactionCommands } from './transactions.ts';

/** Every command of the client port, by name in upper case. */
export const respCommands: ReadonlyMap<string, RespCommand> = new Map(
  [
    ...keyCommands,
    ...counterCommands,
    ...rlDataCommands,
    ...rlSqlCommands,
    ...rlNodeCommands,
    ...connectionCommands,
    ...serverCommands,
    ...transactionCommands,
  ].map((command) => [command.name, command]),
);
