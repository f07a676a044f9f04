import { DatabaseSync } from 'node:sqlite';
import type { ColumnValue, Row } from '../../../replication/log/entry.ts';
import { isKeyword, tokenizeSql } from '../../../replication/sql/sql-tokens.ts';
import { quoteName } from '../../../replication/sql/statements.ts';
import type { TableShape } from '../../../replication/sql/tables.ts';
import { scalarValueOf } from '../../../replication/sql/values.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';

/** A table as it was at one position of the log. The leader knows only its present tables, which may have other keys. */
export interface KnownTable extends TableShape {
  readonly create: string;
}

export interface Reshaping {
  readonly tables: readonly KnownTable[];
  /** The table whose rows are affected. `to` is null if the table was dropped. */
  readonly moved: {
    readonly from: string;
    readonly to: string | null;
    /** True if only a name has changed. */
    readonly keepsValues: boolean;
    convert(row: Row): Row;
  } | null;
}

/** Finds the effect of a statement by running it on empty tables, so that only SQLite has to understand SQL. */
export function reshapeTables(before: readonly KnownTable[], sql: string): Reshaping {
  if (!isKeyword(tokenizeSql(sql)[1], 'table')) return { tables: before, moved: null };
  using db = new DatabaseSync(':memory:', { enableForeignKeyConstraints: false });
  for (const name of ['now', 'rand', 'node_name']) db.function(name, () => null);
  try {
    for (const { create } of before) db.exec(create);
    db.exec(sql);
  } catch (error) {
    throw new ReplabError('sink-misfit', {
      detail: `the statement ${JSON.stringify(sql)} does not fit the tables that the store has got: ${(error as Error).message}`,
    });
  }
  const tables = readShapes(db);
  const old = before.find((table) => !tables.some((other) => isSameShape(table, other)));
  const now = tables.find((table) => !before.some((other) => isSameShape(table, other)));
  if (old === undefined) return { tables, moved: null };
  const columns = now?.columns ?? [];
  const keepsValues = columns.length === old.columns.length;
  const definition = columns.length > old.columns.length ? readLastColumn(db, now!.name) : null;
  // SQLite accepts any default for an empty table, so the value is computed only if there is a row.
  let added: ColumnValue | undefined;
  const convert = (row: Row): Row =>
    Object.fromEntries(
      columns.map((column, i) => {
        const source = keepsValues ? old.columns[i]! : column;
        if (Object.hasOwn(row, source)) return [column, row[source]!];
        if (added === undefined) added = definition === null ? null : computeDefault(definition);
        return [column, added];
      }),
    );
  return { tables, moved: { from: old.name, to: now?.name ?? null, keepsValues, convert } };
}

function isSameShape(a: TableShape, b: TableShape): boolean {
  return JSON.stringify([a.name, a.columns]) === JSON.stringify([b.name, b.columns]);
}

interface ColumnInfo {
  readonly name: string;
  readonly type: string;
  readonly dflt_value: string | null;
  readonly pk: number;
}

/** A user's table can hide the function pragma_table_info, but not the statement. */
function readColumns(db: DatabaseSync, table: string): readonly ColumnInfo[] {
  return db.prepare(`PRAGMA table_info(${quoteName(table)})`).all() as unknown as ColumnInfo[];
}

function readShapes(db: DatabaseSync): readonly KnownTable[] {
  const tables = db.prepare(
    "SELECT name, sql FROM sqlite_schema WHERE type = 'table' AND name NOT GLOB 'sqlite_*'",
  );
  return (tables.all() as { name: string; sql: string }[]).map(({ name, sql }) => {
    const columns = readColumns(db, name);
    const key = columns.filter(({ pk }) => pk > 0).toSorted((a, b) => a.pk - b.pk);
    return { name, columns: columns.map((one) => one.name), key: key.map((one) => one.name), create: sql };
  });
}

/** The type and the default of the last column, as SQL for a table that is not strict. */
function readLastColumn(db: DatabaseSync, table: string): string {
  const { type, dflt_value: given } = readColumns(db, table).at(-1)!;
  const isStrict = db.prepare(`PRAGMA main.table_list(${quoteName(table)})`).get()!['strict'] === 1;
  // In a strict table, ANY converts nothing. In other tables, only a column without a type does the same.
  const converts = type !== '' && !(isStrict && type.toUpperCase() === 'ANY');
  // SQLite reports an expression without its parentheses. A single name stands for a text, but not in parentheses.
  const fallback = given !== null && tokenizeSql(given).length === 1 ? given : `(${given}\n)`;
  return `${converts ? quoteName(type) : ''} DEFAULT ${fallback}`;
}

/** The value that existing rows have in a column that was just added. The column's type may convert the default. */
function computeDefault(definition: string): ColumnValue {
  using db = new DatabaseSync(':memory:');
  db.exec(`CREATE TABLE added (value ${definition}); INSERT INTO added DEFAULT VALUES`);
  const { value } = db.prepare('SELECT value FROM added', { readBigInts: true }).get()!;
  return ArrayBuffer.isView(value) ? { blob: Buffer.from(value).toString('base64') } : scalarValueOf(value!);
}
