import { DumpError, type DumpStatement, type DumpTarget } from '../../../cluster/client/dumps/contract.ts';
import {
  decodeDumpText,
  describeOtherDatabase,
  refuseOpenTransaction,
} from '../../../cluster/client/dumps/scan.ts';
import { useAndClose } from '../../../cluster/servers/closing.ts';
import { systemDatabases } from '../accounts.ts';
import { MariaConnection, MariaError } from '../connection.ts';
import { createMariaKeyTable } from '../tables.ts';
import {
  adaptMariaStatement,
  outlineMariaStatement,
  replaceMysqlCollations,
  type MariaAdaptation,
} from './adapt.ts';

const errors = { databaseExists: 1007, syntax: 1064, unknownCollation: 1273 };
const changesTables = /^(?:insert|replace|truncate|lock|(?:create|alter|drop) (?!user|role|database|schema))/;

export function loadMariaDump(statements: readonly DumpStatement[], target: DumpTarget): Promise<void> {
  const endpoint = target.findEndpoint(target.node);
  return useAndClose(
    new MariaConnection(endpoint, { sendsBytes: true }),
    target.signal,
    async (connection) => {
      const grants = await connection.readRows('SET NAMES utf8mb4, autocommit = 1; SHOW GRANTS');
      const rights = /^GRANT (.*) ON \*\.\*/m.exec(grants.join('\n'))![1]!;
      let [isInSystem, hasDroppedKeys] = [false, false];
      for (const { at, text } of statements) {
        target.advance(at);
        const outline = outlineMariaStatement(text);
        const [, verb, named = ''] =
          /^(create|drop) (?:database|schema) (?:if (?:not )?exists )?(\S+)/.exec(outline) ?? [];
        if (systemDatabases.includes(named) || (isInSystem && changesTables.test(outline))) {
          target.warn('The databases of the server itself, such as mysql with its users, are left out.');
          continue;
        }
        hasDroppedKeys ||= verb === 'drop' && named === 'replab';
        const changed = await runStatement(
          connection,
          adaptMariaStatement(text, outline, rights),
          target,
        ).catch((error: unknown) => {
          if (!(error instanceof MariaError)) throw error;
          if (error.errno === errors.databaseExists && named === endpoint.database?.toLowerCase()) return 0;
          // The server counts lines from the start of the statement.
          const [place = '', line = 1] =
            (error.errno === errors.syntax && / at line (\d+)$/.exec(error.message)) || [];
          const words = decodeDumpText(error.message.slice(0, error.message.length - place.length));
          throw new DumpError(at, `${words} (error ${error.errno})`, Number(line) - 1);
        });
        if (/^(?:insert|replace|update|delete)\b/.test(outline)) target.countRows(changed);
        if (!/^use\b/i.test(text)) continue;
        const database = String(await connection.readRows('SELECT DATABASE()'));
        isInSystem = systemDatabases.includes(database);
        if (!isInSystem && database !== endpoint.database && database !== 'replab')
          target.warn(describeOtherDatabase(database, endpoint.database));
      }
      if (String(await connection.readRows('SELECT @@in_transaction')) === '1')
        throw refuseOpenTransaction(statements.at(-1)!.at);
      if (hasDroppedKeys)
        await connection.ask(`UNLOCK TABLES; CREATE DATABASE IF NOT EXISTS replab; ${createMariaKeyTable}`);
    },
  );
}

async function runStatement(
  connection: MariaConnection,
  { text, warning }: MariaAdaptation,
  target: DumpTarget,
): Promise<number> {
  if (warning !== undefined) target.warn(warning);
  if (text === '') return 0;
  try {
    return (await connection.ask(text))[0]!.changed;
  } catch (error) {
    if (!(error instanceof MariaError) || error.errno !== errors.unknownCollation) throw error;
    const replaced = replaceMysqlCollations(text);
    if (replaced.text === text) throw error;
    return await runStatement(connection, replaced, target);
  }
}
