/**
 * Reads the schema of a MariaDB or MySQL server, in a form that `diff` can compare, and under settings that fix how values
 * print. Columns and constraints become `definitions`, such as `int NOT NULL`. Indexes, views, triggers and routines become
 * `objects`, each with a hash of its definition, such as `index users.by_name 3fa94c01`.
 * The file also defines `replab_kv`, the table in which replab stores keys.
 */
import { compareText } from '../../lib/text.ts';
import type { ColumnValue } from '../../replication/log/entry.ts';
import type { TableDefinition, TableShape, TablesResult } from '../../replication/sql/tables.ts';
import { scalarValueOf } from '../../replication/sql/values.ts';
import type { MysqlAnswer, MysqlConnection } from './connection.ts';
import { describeUserAccounts, listUserDatabases } from './accounts.ts';
import { hashSql, type MysqlColumn } from './row-hash.ts';
import { pickSql, quoteMysqlName, quoteMysqlText, timeLimitVariable } from './sql-text.ts';

/** An index of InnoDB holds 3072 bytes, and it counts four for each character. */
export const maxMysqlKeyChars = 768;

export const mysqlKeyTable = 'replab.replab_kv';

/** This collation orders by code point, and does not ignore spaces at the end. */
export const createKeyTable = `CREATE TABLE IF NOT EXISTS ${mysqlKeyTable} (\`key\` VARCHAR(${maxMysqlKeyChars}) PRIMARY KEY, value LONGTEXT NOT NULL) COLLATE ${pickSql('utf8mb4_nopad_bin', 'utf8mb4_0900_bin')}`;

/** The numbers of column types in the protocol: the integers and decimals, and the floating-point numbers. */
const exactTypes = new Set([0, 1, 2, 3, 8, 9, 13, 246]);
const floatingTypes = new Set([4, 5]);

function toColumnValue(value: unknown, type: number): ColumnValue {
  if (value === null) return null;
  if (Buffer.isBuffer(value)) return { blob: value.toString('base64') };
  if (floatingTypes.has(type)) return scalarValueOf(Number(value));
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  // A decimal with a fraction stays text, because a number could lose digits.
  const isInteger =
    exactTypes.has(type) && /^-?\d+$/.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text);
  return isInteger ? scalarValueOf(BigInt(text)) : text;
}

export function convertMysqlRows({ fields, rows }: MysqlAnswer): readonly (readonly ColumnValue[])[] {
  return rows.map((row) => convertMysqlRow(row, fields));
}

export function convertMysqlRow(
  row: readonly unknown[],
  fields: MysqlAnswer['fields'],
): readonly ColumnValue[] {
  return row.map((value, i) => toColumnValue(value, fields[i]?.columnType ?? -1));
}

/** Virtual columns store nothing. The period of a system-versioned table belongs to its history, which is left out too. */
const shapeQueries = (database: string): string => `
  SELECT table_name FROM information_schema.tables
    WHERE table_schema = ${database} AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') ORDER BY BINARY table_name;
  SELECT table_name, column_name, data_type, character_set_name, generation_expression <> ''
    FROM information_schema.columns WHERE table_schema = ${database} AND extra NOT LIKE '%VIRTUAL GENERATED%'
      AND IFNULL(generation_expression, '') NOT IN ('ROW START', 'ROW END') ORDER BY ordinal_position;
  SELECT table_name, column_name FROM information_schema.statistics
    WHERE table_schema = ${database} AND index_name = 'PRIMARY' ORDER BY seq_in_index`;

const objectQuery = (database: string): string => `
  SELECT CONCAT('index ', table_name, '.', index_name, ' ',
      ${hashSql(`GROUP_CONCAT(CONCAT_WS(' ', non_unique, column_name, ${pickSql('', 'expression,')} sub_part, collation, index_type) ORDER BY seq_in_index)`)})
    FROM information_schema.statistics WHERE table_schema = ${database} AND index_name <> 'PRIMARY'
    GROUP BY table_name, index_name
  UNION ALL SELECT CONCAT('view ', table_name, ' ', ${hashSql(`view_definition`)})
    FROM information_schema.views WHERE table_schema = ${database}
  UNION ALL SELECT CONCAT('trigger ', trigger_name, ' ',
      ${hashSql(`CONCAT(event_object_table, action_timing, event_manipulation, action_statement)`)})
    FROM information_schema.triggers WHERE trigger_schema = ${database}
  UNION ALL SELECT CONCAT(LOWER(routine_type), ' ', routine_name, ' ', ${hashSql(`IFNULL(routine_definition, '')`)})
    FROM information_schema.routines WHERE routine_schema = ${database}
  ORDER BY 1`;

/** Unique keys are indexes. The next value of AUTO_INCREMENT is left out, because it differs between leaders. */
const definitionQueries = (database: string): string => `
  SELECT table_name, column_name, CONCAT_WS(' ', column_type, CONCAT('COLLATE ', collation_name),
      IF(is_nullable = 'NO', 'NOT NULL', NULL), CONCAT('DEFAULT ', NULLIF(column_default, 'NULL')), NULLIF(extra, ''),
      NULLIF(generation_expression, ''))
    FROM information_schema.columns WHERE table_schema = ${database};
  SELECT table_name, NULL, CONCAT('CHECK (', check_clause, ')')
    FROM information_schema.check_constraints
      ${pickSql('', 'JOIN information_schema.table_constraints USING (constraint_schema, constraint_name)')}
    WHERE constraint_schema = ${database} ${pickSql('', "AND constraint_type = 'CHECK'")};
  SELECT k.table_name, NULL, CONCAT('FOREIGN KEY (', GROUP_CONCAT(column_name ORDER BY ordinal_position), ') REFERENCES ',
      k.referenced_table_name, ' (', GROUP_CONCAT(referenced_column_name ORDER BY ordinal_position),
      ') ON UPDATE ', update_rule, ' ON DELETE ', delete_rule)
    FROM information_schema.key_column_usage k JOIN information_schema.referential_constraints r
      ON BINARY r.table_name = k.table_name AND r.constraint_name = k.constraint_name
    WHERE k.table_schema = ${database} AND r.constraint_schema = ${database} AND k.referenced_table_name IS NOT NULL
    GROUP BY BINARY k.table_name, k.table_name, k.constraint_name, k.referenced_table_name, update_rule, delete_rule`;

async function listDefinitions(
  connection: MysqlConnection,
  database: string,
  tables: readonly TableShape[],
): Promise<readonly TableDefinition[]> {
  const names = new Set(['replab_kv', ...tables.map(({ name }) => name)]);
  return (await connection.ask(definitionQueries(quoteMysqlText(database))))
    .flatMap(({ rows }) => rows)
    .map(([table, column, text]) => ({
      table: String(table),
      column: column as string | null,
      text: String(text),
    }))
    .filter(({ table }) => names.has(table))
    .toSorted((a, b) => compareText(JSON.stringify(a), JSON.stringify(b)));
}

/** The base tables of a database, with their stored columns and their primary keys. */
export async function listScannedTables(
  connection: MysqlConnection,
  database: string,
): Promise<readonly ScannedTable[]> {
  const [tables, columns, keys] = (await connection.ask(shapeQueries(quoteMysqlText(database)))).map(
    ({ rows }) => Map.groupBy(rows, ([table]) => String(table)),
  );
  return [...tables!.keys()]
    .filter((name) => `${database}.${name}` !== mysqlKeyTable)
    .map((name) => {
      const tableColumns = columns!.get(name) ?? [];
      return {
        name,
        columns: tableColumns.map(([, column]) => String(column)),
        key: (keys!.get(name) ?? []).map(([, column]) => String(column)),
        path: `${quoteMysqlName(database)}.${quoteMysqlName(name)}`,
        types: tableColumns.map(([, column, type, charset, isGenerated]) => ({
          name: String(column),
          type: String(type),
          charset: charset as string | null,
          isGenerated: Number(isGenerated) === 1,
        })),
      };
    });
}

/** Only the columns that a statement can write. */
export function omitGenerated(table: ScannedTable): ScannedTable {
  const types = table.types.filter(({ isGenerated }) => !isGenerated);
  return { ...table, columns: types.map(({ name }) => name), types };
}

export function toTableShape({ name, columns, key }: ScannedTable): TableShape {
  return { name, columns, key };
}

async function listObjects(connection: MysqlConnection, database: string): Promise<readonly string[]> {
  return (await connection.readRows(objectQuery(quoteMysqlText(database)))).map(([text]) => String(text));
}

/** The database of the connection. */
export async function findDefaultDatabase(connection: MysqlConnection): Promise<string> {
  return String(await connection.readRows("SELECT IFNULL(DATABASE(), 'replab')"));
}

/** The tables and objects of the connection's database. */
export async function listMysqlTables(connection: MysqlConnection): Promise<TablesResult> {
  const defaultDatabase = await findDefaultDatabase(connection);
  return {
    kind: 'tables',
    tables: (await listScannedTables(connection, defaultDatabase)).map(toTableShape),
    objects: await listObjects(connection, defaultDatabase),
  };
}

/** Without this, a global setting could cut off the result of any query of a connection. */
export const liftMysqlRowLimit = 'SET sql_select_limit = 18446744073709551615';

/** Every setting that changes how the server prints a value or a definition, which rows it shows, or whether a read ends. */
export const pinMysqlSettings = `${liftMysqlRowLimit}, ${timeLimitVariable} = 0, sql_mode = '', sql_notes = 0;
  SET NAMES utf8mb4 COLLATE utf8mb4_general_ci;
  SET time_zone = '+00:00', sql_quote_show_create = 1, sql_big_selects = 1, group_concat_max_len = 1048576,
    completion_type = 'NO_CHAIN', lock_wait_timeout = 86400 ${pickSql(
      ', system_versioning_asof = DEFAULT, idle_transaction_timeout = 0, idle_readonly_transaction_timeout = 0',
      '',
    )};
  SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ`;

/** Runs `read` in one snapshot. The settings stay, so the connection must not run the statements of users afterwards. */
export async function inMysqlSnapshot<T>(connection: MysqlConnection, read: () => Promise<T>): Promise<T> {
  await connection.ask(`${pinMysqlSettings}; START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY`);
  try {
    return await read();
  } finally {
    await connection.ask('ROLLBACK');
  }
}

export interface ScannedTable extends TableShape {
  /** The name for statements, with its database and quotes. */
  readonly path: string;
  /** One for each of `columns`. */
  readonly types: readonly MysqlColumn[];
}

/** `listScannedTables` leaves this one out. */
export const scannedKeyTable: ScannedTable = {
  name: 'replab_kv',
  columns: ['key', 'value'],
  key: ['key'],
  path: mysqlKeyTable,
  types: [
    { name: 'key', type: 'varchar', charset: 'utf8mb4' },
    { name: 'value', type: 'longtext', charset: 'utf8mb4' },
  ],
};

interface MysqlSchema {
  readonly tables: ScannedTable[];
  readonly objects: string[];
  readonly definitions: TableDefinition[];
}

/** All databases and accounts of users, or `only` some databases. Other databases than the default one give a prefix. */
export async function readMysqlSchema(
  connection: MysqlConnection,
  only?: readonly string[],
): Promise<MysqlSchema> {
  const defaultDatabase = await findDefaultDatabase(connection);
  const all: MysqlSchema = {
    tables: [],
    objects: only === undefined ? [...(await describeUserAccounts(connection))] : [],
    definitions: [],
  };
  for (const database of only ?? (await listUserDatabases(connection))) {
    const prefix = database === defaultDatabase ? '' : `${database}.`;
    const shapes = await listScannedTables(connection, database);
    for (const shape of shapes) all.tables.push({ ...shape, name: prefix + shape.name });
    if (database !== defaultDatabase) all.objects.push(`database ${database}`);
    for (const object of await listObjects(connection, database))
      all.objects.push(object.replace(' ', () => ` ${prefix}`));
    for (const part of await listDefinitions(connection, database, shapes))
      all.definitions.push({ ...part, table: prefix + part.table });
  }
  return all;
}

export async function hasKeyTable(connection: MysqlConnection): Promise<boolean> {
  const sql =
    "SELECT 1 FROM information_schema.tables WHERE table_schema = 'replab' AND table_name = 'replab_kv'";
  return (await connection.readRows(sql)).length > 0;
}
