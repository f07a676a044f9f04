/**
 * Dumps the users' tables as a stream of *items*, and restores them from one, for snapshots and copies. A table with two
 * rows and an index gives four items: its CREATE TABLE, each row, and the CREATE INDEX. The counters of AUTOINCREMENT come
 * last.
 */
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import type { ColumnValue } from '../../../replication/log/entry.ts';
import type { Publication } from '../../../replication/log/log-kinds.ts';
import { quoteName } from '../../../replication/sql/statements.ts';
import type { TableItem } from '../../../replication/sql/tables.ts';
import {
  describeObject,
  pausedTriggers,
  readCatalog,
  readSequences,
  readTableRows,
  writeSequences,
} from './catalog.ts';
import { bindValue } from './column-values.ts';
import type { UserConnection } from './user-connection.ts';

/** The replicated tables in an order in which they can be created: triggers come after the rows. */
export function* readTableItems(sql: DatabaseSync, publication: Publication | null): Generator<TableItem> {
  const { tables, others } = readCatalog(sql, publication);
  for (const table of tables) {
    yield { create: table.create, name: describeObject(table) };
    for (const { rowid, row } of readTableRows(sql, table)) yield { table: table.name, rowid, row };
  }
  for (const object of others) yield { create: object.create, name: describeObject(object) };
  if (publication === null) for (const [sequence, last] of readSequences(sql)) yield { sequence, last };
}

/** Indexes and triggers end with their tables. */
export function dropUserObjects(connection: UserConnection): void {
  const { sql, catalog } = connection;
  for (const { type, name } of catalog.objects)
    if (type === 'table' || type === 'view') sql.exec(`drop ${type} main.${quoteName(name)}`);
  sql.exec(`drop table if exists ${pausedTriggers}`);
  connection.forgetCatalog();
}

/** Rows keep their rowids, because a statement without ORDER BY reads them in that order. */
export function writeTableItems(connection: UserConnection, items: Iterable<TableItem>): void {
  const { sql } = connection;
  const sequences: (readonly [string, ColumnValue])[] = [];
  let insert: {
    readonly statement: StatementSync;
    readonly columns: readonly string[];
    readonly hasRowid: boolean;
  } | null = null;
  connection.setPragma('ignore_check_constraints', true);
  for (const item of items) {
    if ('create' in item) {
      sql.exec(item.create);
      connection.forgetCatalog();
      insert = null;
    } else if ('row' in item) {
      insert ??= prepareInsert(connection, item.table);
      const values = insert.columns.map((column) => item.row[column]!);
      insert.statement.run(...(insert.hasRowid ? [item.rowid, ...values] : values).map(bindValue));
    } else if ('sequence' in item) sequences.push([item.sequence, item.last]);
  }
  writeSequences(sql, sequences);
}

function prepareInsert({ sql, catalog }: UserConnection, table: string) {
  const { columns, rowid, copiesRowids: hasRowid } = catalog.tables.find(({ name }) => name === table)!;
  const names = [...(hasRowid ? [rowid] : []), ...columns.map(quoteName)];
  const text = `insert into main.${quoteName(table)} (${names.join()}) values (${names.map(() => '?').join()})`;
  return { statement: sql.prepare(text), columns, hasRowid };
}
