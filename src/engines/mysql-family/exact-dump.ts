/**
 * `mysqldump` and `mariadb-dump` write values as the server prints them, and some types do not survive that: the FLOAT
 * 59.913868 becomes 59.9139. No option changes what they select, and only their own session has the snapshot that
 * belongs to the position of the dump. So they connect through a relay, which edits their query for the rows:
 *
 *     SELECT * FROM `places`   becomes   SELECT `id`, CONCAT(CAST(`lat` AS DOUBLE)) FROM `places`
 */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { notOfMysqlSystem } from '../../lib/sql/mysql.ts';
import type { MysqlConnection } from './connection.ts';
import { quoteMysqlName } from './sql-text.ts';

/** For each table, by its quoted path: the expressions for all its columns, by their quoted names. */
export type ExactColumns = Readonly<Record<string, Readonly<Record<string, string>> | undefined>>;

/** The relay calls this with the quoted path of each table whose rows the dumper selects. */
type FindColumns = (path: string) => ExactColumns[string];

const headerBytes = 4;
const commands = { useDatabase: 2, query: 3 };
const quotedName = /`(?:[^`]|``)+`/g;
/** The select list, and the table. */
const rowQuery = /(?<=SELECT \/\*!40001 SQL_NO_CACHE \*\/ )((?:`[^`]*`|[^`])+?) FROM ((?:`[^`]*`)+)/;

/** An expression whose printed value, inserted into the same column, gives the same bytes. */
function selectForInsert(column: string, type: string, charset: string | null): string {
  // As a string, -0 keeps its sign. A DOUBLE gets no CAST, with which MySQL would print only 22 characters.
  if (type === 'float') return `CONCAT(CAST(${column} AS DOUBLE))`;
  if (type === 'double') return `CONCAT(${column})`;
  // Labels are ambiguous: the error value of an ENUM, and the empty SET, print like the member ''.
  if (type === 'enum' || type === 'set') return `CAST(${column} AS UNSIGNED)`;
  // Other character sets have bytes that do not return from Unicode, such as 0x8790 in cp932.
  if (charset !== null && !/^(?:utf8|latin1)/.test(charset)) return `CONVERT(${column} USING binary)`;
  return column;
}

export async function listExactColumns(connection: MysqlConnection): Promise<ExactColumns> {
  const rows =
    await connection.readRows(`SELECT table_schema, table_name, column_name, data_type, character_set_name
    FROM information_schema.columns WHERE table_schema ${notOfMysqlSystem} ORDER BY ordinal_position`);
  const tables: Record<string, Record<string, string>> = {};
  for (const [database, table, name, type, charset] of rows) {
    const path = `${quoteMysqlName(String(database))}.${quoteMysqlName(String(table))}`;
    const column = quoteMysqlName(String(name));
    (tables[path] ??= {})[column] = selectForInsert(column, String(type), charset as string | null);
  }
  return tables;
}

/** The columns that are not selected as they are, with their expressions. */
export function listEdits(columns: ExactColumns[string] = {}): readonly (readonly [string, string])[] {
  return Object.entries(columns).filter(([name, sql]) => name !== sql);
}

/** Runs `dump` with the port of a relay to `sourcePort`. The dumper must use neither TLS nor compression. */
export async function withExactRelay<T>(
  sourcePort: number,
  findColumns: FindColumns,
  dump: (port: number) => Promise<T>,
): Promise<T> {
  const relay = createServer({ noDelay: true }, (dumper) => {
    const source = connect({ host: '127.0.0.1', port: sourcePort, noDelay: true });
    // A failure closes both sockets, and the dumper reports it.
    pipeline(editPackets(dumper, findColumns), source, dumper).catch(() => dumper.destroy());
  });
  await once(relay.listen({ host: '127.0.0.1', port: 0 }), 'listening');
  try {
    return await dump((relay.address() as AddressInfo).port);
  } finally {
    relay.close();
  }
}

/** A packet has three bytes of length and a sequence number. One with the number 0 begins with a command. */
async function* editPackets(dumper: Socket, findColumns: FindColumns): AsyncGenerator<Buffer> {
  let database = '';
  let pending = Buffer.alloc(0);
  for await (const chunk of dumper) {
    pending = Buffer.concat([pending, chunk as Buffer]);
    while (pending.length >= headerBytes && pending.length >= headerBytes + pending.readUIntLE(0, 3)) {
      const header = pending.subarray(0, headerBytes);
      let payload = pending.subarray(headerBytes, headerBytes + header.readUIntLE(0, 3));
      pending = pending.subarray(headerBytes + payload.length);

      const command = header[3] === 0 ? payload[0] : null;
      if (command === commands.useDatabase) database = payload.toString('utf8', 1);
      if (command === commands.query)
        payload = Buffer.from(editQuery(payload.toString(), database, findColumns));
      header.writeUIntLE(payload.length, 0, 3);
      yield Buffer.concat([header, payload]);
    }
  }
}

function editQuery(query: string, database: string, findColumns: FindColumns): string {
  // This is the dumper's first statement. Under a global row limit, it would leave out rows and tables.
  if (query.endsWith("SET @@SQL_MODE='' */")) return `${query}, sql_select_limit = 18446744073709551615`;

  return query.replace(rowQuery, (unchanged, list: string, table: string) => {
    const columns = findColumns(`${quoteMysqlName(database)}.${table}`);
    if (columns === undefined || listEdits(columns).length === 0) return unchanged;
    const exact =
      list === '*'
        ? Object.values(columns).join(', ')
        : list.replaceAll(quotedName, (name) => columns[name] ?? name);
    return `${exact} FROM ${table}`;
  });
}
