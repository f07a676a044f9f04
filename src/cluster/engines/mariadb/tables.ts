import type { ColumnValue } from '../../../replication/entry.ts';
import type { TableShape, TablesResult } from '../../../replication/sql/tables.ts';
import { scalarValueOf } from '../../../replication/sql/values.ts';
import type { EngineContents } from '../real/driver.ts';
import type { MariaAnswer, MariaConnection } from './connection.ts';
import { quoteMariaName } from './sql-text.ts';

/** An index of InnoDB holds 3072 bytes, and it counts four for each character. */
export const maxMariaKeyChars = 768;

export const mariaKeyTable = 'replab.replab_kv';

/** This collation orders by code point, and does not ignore spaces at the end. */
export const createMariaKeyTable = `CREATE TABLE IF NOT EXISTS ${mariaKeyTable} (\`key\` VARCHAR(${maxMariaKeyChars}) PRIMARY KEY, value LONGTEXT NOT NULL) COLLATE utf8mb4_nopad_bin`;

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

export function convertMariaRows({ fields, rows }: MariaAnswer): readonly (readonly ColumnValue[])[] {
  return rows.map((row) => row.map((value, i) => toColumnValue(value, fields[i]?.columnType ?? -1)));
}

const shapeQueries = `
  SELECT table_name FROM information_schema.tables
    WHERE table_schema = 'replab' AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') ORDER BY BINARY table_name;
  SELECT table_name, column_name FROM information_schema.columns
    WHERE table_schema = 'replab' AND is_generated = 'NEVER' ORDER BY ordinal_position;
  SELECT table_name, column_name FROM information_schema.statistics
    WHERE table_schema = 'replab' AND index_name = 'PRIMARY' ORDER BY seq_in_index`;

const objectQuery = `
  SELECT CONCAT('index ', table_name, '.', index_name, ' ',
      LEFT(MD5(GROUP_CONCAT(non_unique, column_name ORDER BY seq_in_index)), 8))
    FROM information_schema.statistics WHERE table_schema = 'replab' AND index_name <> 'PRIMARY'
    GROUP BY table_name, index_name
  UNION ALL SELECT CONCAT('view ', table_name, ' ', LEFT(MD5(view_definition), 8))
    FROM information_schema.views WHERE table_schema = 'replab'
  UNION ALL SELECT CONCAT('trigger ', trigger_name, ' ',
      LEFT(MD5(CONCAT(event_object_table, action_timing, event_manipulation, action_statement)), 8))
    FROM information_schema.triggers WHERE trigger_schema = 'replab'
  ORDER BY 1`;

async function listShapes(connection: MariaConnection): Promise<readonly TableShape[]> {
  const [tables, columns, keys] = await connection.ask(shapeQueries);
  const pick = ({ rows }: MariaAnswer, table: unknown): readonly string[] =>
    rows.filter(([name]) => name === table).map(([, column]) => String(column));
  return tables!.rows
    .filter(([name]) => name !== 'replab_kv')
    .map(([name]) => ({ name: String(name), columns: pick(columns!, name), key: pick(keys!, name) }));
}

export async function listMariaTables(connection: MariaConnection): Promise<TablesResult> {
  const tables = await listShapes(connection);
  const objects = (await connection.readRows(objectQuery)).map(([text]) => String(text));
  return { kind: 'tables', tables, objects };
}

/** Returns a function that lists the columns of a table for a query. The server rounds a FLOAT to six digits. */
async function selectExactly(
  connection: MariaConnection,
): Promise<(shape: Pick<TableShape, 'name' | 'columns'>) => readonly string[]> {
  const floats = await connection.readRows(
    "SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = 'replab' AND data_type = 'float'",
  );
  return ({ name, columns }) =>
    columns.map((column) =>
      floats.some(([table, float]) => table === name && float === column)
        ? `CAST(${quoteMariaName(column)} AS DOUBLE)`
        : quoteMariaName(column),
    );
}

async function inSnapshot<T>(connection: MariaConnection, read: () => Promise<T>): Promise<T> {
  await connection.ask('START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY');
  try {
    return await read();
  } finally {
    await connection.ask('ROLLBACK');
  }
}

export function readMariaData(connection: MariaConnection): Promise<Omit<EngineContents, 'place'>> {
  return inSnapshot(connection, async () => {
    const select = await selectExactly(connection);
    const tables = [];
    for (const shape of await listShapes(connection)) {
      const columns = select(shape).join(', ');
      const [answer] = await connection.ask(`SELECT ${columns} FROM replab.${quoteMariaName(shape.name)}`);
      tables.push({ ...shape, rows: convertMariaRows(answer!) });
    }
    const pairs = await connection.readRows(`SELECT \`key\`, value FROM ${mariaKeyTable} ORDER BY 1`);
    return { pairs: pairs as readonly (readonly [string, string])[], tables };
  });
}

/** For each table: the number of rows, and the sum of their hashes. Unlike XOR, a sum also counts equal rows. */
export function sumMariaTables(
  connection: MariaConnection,
): Promise<{ readonly text: string; readonly keys: number }> {
  return inSnapshot(connection, async () => {
    const schema = await listMariaTables(connection);
    const select = await selectExactly(connection);
    const queries = [{ name: 'replab_kv', columns: ['key', 'value'] }, ...schema.tables].map(
      ({ name, columns }) => {
        const hashes = select({ name, columns })
          .map((column) => `IFNULL(MD5(${column}), '-')`)
          .join(', ');
        const hash = `CAST(CONV(LEFT(MD5(CONCAT(${hashes})), 15), 16, 10) AS UNSIGNED)`;
        return `SELECT COUNT(*), SUM(${hash}) FROM replab.${quoteMariaName(name)}`;
      },
    );
    const sums = (await connection.ask(queries.join(';'))).map(({ rows }) => rows[0]!);
    return { text: JSON.stringify([schema, sums]), keys: Number(sums[0]![0]) };
  });
}
