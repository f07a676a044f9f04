import { DatabaseSync } from 'node:sqlite';
import type { ColumnValue, Row } from '../../../../replication/entry.ts';
import { isKeyword, tokenizeSql } from '../../../../replication/sql/sql-tokens.ts';
import type { TableShape } from '../../../../replication/sql/tables.ts';
import { scalarValueOf } from '../../../../replication/sql/values.ts';
import { ReplabError } from '../../../control/errors.ts';

/** A table as it was at one position of the log. The leader knows only its present tables, which may have other keys. */
export interface KnownTable extends TableShape {
  readonly create: string;
}

export interface Reshaping {
  readonly tables: readonly KnownTable[];
  /** The table whose rows are affected. `to` is null if the table was dropped. */
  readonly moved: { readonly from: string; readonly to: string | null; convert(row: Row): Row } | null;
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
  const isRenamed = columns.length === old.columns.length;
  const added = columns.length > old.columns.length ? readLastDefault(db, now!.name) : null;
  const convert = (row: Row): Row =>
    Object.fromEntries(
      columns.map((column, i) => {
        const source = isRenamed ? old.columns[i]! : column;
        return [column, Object.hasOwn(row, source) ? row[source]! : added];
      }),
    );
  return { tables, moved: { from: old.name, to: now?.name ?? null, convert } };
}

function isSameShape(a: TableShape, b: TableShape): boolean {
  return JSON.stringify([a.name, a.columns]) === JSON.stringify([b.name, b.columns]);
}

function readShapes(db: DatabaseSync): readonly KnownTable[] {
  const names = (table: string, rest: string): string[] =>
    db
      .prepare(`SELECT name FROM pragma_table_info(?) ${rest}`)
      .all(table)
      .map(({ name }) => name as string);
  const tables = db.prepare(
    "SELECT name, sql FROM sqlite_schema WHERE type = 'table' AND name NOT GLOB 'sqlite_*'",
  );
  return (tables.all() as { name: string; sql: string }[]).map(({ name, sql }) => ({
    name,
    columns: names(name, 'ORDER BY cid'),
    key: names(name, 'WHERE pk > 0 ORDER BY pk'),
    create: sql,
  }));
}

/** The value that existing rows have in a column that was just added. The column's type may convert the default. */
function readLastDefault(db: DatabaseSync, table: string): ColumnValue {
  const last = db.prepare('SELECT type, dflt_value FROM pragma_table_info(?) ORDER BY cid DESC').get(table);
  const { type: declared, dflt_value: given } = last as { type: string; dflt_value: string | null };
  const isStrict = db.prepare('SELECT strict FROM pragma_table_list(?)').get(table)!['strict'] === 1;
  // In a strict table, ANY converts nothing. In other tables, only a column without a type does the same.
  const type = isStrict && declared.toUpperCase() === 'ANY' ? '' : declared;
  const fallback = given !== null && /^[\w'"]/.test(given) && !/[\s(]/.test(given) ? given : `(${given})`;
  db.exec(
    `CREATE TEMP TABLE replab_added (value ${type} DEFAULT ${fallback}); INSERT INTO replab_added DEFAULT VALUES`,
  );
  const { value } = db.prepare('SELECT value FROM replab_added', { readBigInts: true }).get()!;
  return ArrayBuffer.isView(value) ? { blob: Buffer.from(value).toString('base64') } : scalarValueOf(value!);
}
