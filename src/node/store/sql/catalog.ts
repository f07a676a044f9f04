/**
 * Reads the users' schema from SQLite, and works out what is replicated. Normally that is every table, index, view and
 * trigger. A *publication* (`--publish`) limits it to some tables and columns: if it has only `id` and `name` of `users (id
 * INTEGER PRIMARY KEY, name TEXT, password TEXT)`, followers get a table with those two columns and that key.
 */
import type { DatabaseSync } from 'node:sqlite';
import { formatHash, hash48 } from '../../../lib/hash.ts';
import type { ColumnValue, Row } from '../../../replication/log/entry.ts';
import type { Publication } from '../../../replication/log/log-kinds.ts';
import { quoteName } from '../../../replication/sql/statements.ts';
import type { TableShape } from '../../../replication/sql/tables.ts';
import { bindValue, columnValueOf, iterateValues, rowOfValues } from './column-values.ts';

/** A table, index, view or trigger of the users. */
export interface SchemaObject {
  readonly type: string;
  readonly name: string;
  /** The table of an index or a trigger. */
  readonly table: string;
  readonly create: string;
  /** True for a trigger that is set aside in `pausedTriggers`, so that it does not fire while the node applies rows. */
  readonly isPaused: boolean;
}

export interface ReplicatedTable extends TableShape {
  /** The statement that creates it on another node. */
  readonly create: string;
  /** A name for the rowid that no column hides; null if the table has no rowid. */
  readonly rowid: string | null;
  /** Whether log entries carry each row's rowid: not if the primary key is the rowid, and not under `--publish`. */
  readonly copiesRowids: boolean;
}

export interface Catalog {
  /** All objects of the users, in the order of their creation. */
  readonly objects: readonly SchemaObject[];
  readonly tables: readonly ReplicatedTable[];
  /** The indexes, views and triggers that are replicated. */
  readonly others: readonly SchemaObject[];
}

export const pausedTriggers = 'replab_paused_trigger';

export function readCatalog(sql: DatabaseSync, publication: Publication | null): Catalog {
  const select = `
    select type, name, tbl_name as "table", sql as "create" from main.sqlite_schema
    where name not glob 'replab_*' and name not glob 'sqlite_*' and name <> 'kv' order by rowid`;
  const readObjects = (text: string, isPaused: boolean): readonly SchemaObject[] =>
    sql
      .prepare(text)
      .all()
      .map((row) => ({ ...(row as unknown as SchemaObject), isPaused }));
  const objects = [
    ...readObjects(select, false),
    ...(hasTable(sql, pausedTriggers)
      ? readObjects(`select * from ${pausedTriggers} order by rowid`, true)
      : []),
  ];
  return {
    objects,
    tables: objects.flatMap((object) =>
      object.type === 'table' ? (readTable(sql, object, publication) ?? []) : [],
    ),
    others: publication === null ? objects.filter(({ type }) => type !== 'table') : [],
  };
}

interface ColumnInfo {
  readonly name: string;
  readonly type: string;
  /** The index in the primary key, from 1; 0 for other columns. */
  readonly pk: number;
  /** Not 0 for a generated column. */
  readonly hidden: number;
}

/** Null if no column of the table is published. */
function readTable(
  sql: DatabaseSync,
  { name, create }: SchemaObject,
  publication: Publication | null,
): ReplicatedTable | null {
  const published = publication === null ? null : publication.get(name.toLowerCase());
  if (published === undefined) return null;
  const all = sql
    .prepare(`pragma main.table_xinfo(${quoteName(name)})`)
    .all() as unknown as readonly ColumnInfo[];
  const { wr: withoutRowid, strict } = sql.prepare(`pragma main.table_list(${quoteName(name)})`).get()!;
  const replicated = all.filter(
    (column) => column.hidden === 0 && (published?.includes(column.name.toLowerCase()) ?? true),
  );
  if (replicated.length === 0) return null;

  // The primary key counts only if all its columns are replicated.
  const primary = all.filter(({ pk }) => pk > 0).toSorted((a, b) => a.pk - b.pk);
  const key = primary.every((column) => replicated.includes(column))
    ? primary.map((column) => column.name)
    : [];
  const rowid = withoutRowid === 1 ? null : findRowidName(all);
  const shape = { name, columns: replicated.map((column) => column.name), key, rowid };

  // Only an INTEGER PRIMARY KEY needs no index, because it is the rowid.
  const indexes = sql.prepare(`pragma main.index_list(${quoteName(name)})`).all();
  const keyIsRowid = key.length > 0 && indexes.every(({ origin }) => origin !== 'pk');
  if (publication === null) return { ...shape, create, copiesRowids: rowid !== null && !keyIsRowid };

  // A published table gets a definition of its own, with only its columns and its key.
  const typeOf = ({ type, pk }: ColumnInfo): string => {
    // In a table that is not strict, the type ANY would convert text to numbers.
    if (strict === 1 && type === 'ANY') return '';
    // A lone key column of the type INTEGER would become the rowid, which it is not here. INT does not.
    const wouldBeRowid = pk > 0 && key.length === 1 && !keyIsRowid && type.toUpperCase() === 'INTEGER';
    return wouldBeRowid ? ' INT' : ` ${type}`.trimEnd();
  };
  const parts = replicated.map((column) => quoteName(column.name) + typeOf(column));
  if (key.length > 0) parts.push(`primary key (${key.map(quoteName).join(', ')})`);
  const options = withoutRowid === 1 && key.length > 0 ? ' without rowid' : '';
  return {
    ...shape,
    copiesRowids: false,
    create: `create table ${quoteName(name)} (${parts.join(', ')})${options}`,
  };
}

/** SQLite has three names for the rowid, and a column can hide each. Null if all are hidden. */
function findRowidName(columns: readonly ColumnInfo[]): string | null {
  const taken = columns.map(({ name }) => name.toLowerCase());
  return ['rowid', '_rowid_', 'oid'].find((alias) => !taken.includes(alias)) ?? null;
}

/**
 * The part of the schema that is in the digest, and that `diff` compares. For a table that is only the names, without the
 * types and constraints.
 */
export function describeObject(object: ReplicatedTable | SchemaObject): string {
  return 'columns' in object
    ? `table ${JSON.stringify([object.name, ...object.columns])}`
    : `${object.type} ${object.name} (definition ${formatHash(hash48(object.create))})`;
}

export function* readTableRows(
  sql: DatabaseSync,
  { name, columns, rowid, copiesRowids }: ReplicatedTable,
): Generator<{ readonly rowid: ColumnValue; readonly row: Row }> {
  const select = `select ${copiesRowids ? rowid : 'null'}, ${columns.map(quoteName).join()} from main.${quoteName(name)}`;
  for (const [id, ...values] of iterateValues(sql.prepare(select)))
    yield { rowid: columnValueOf(id!), row: rowOfValues(columns, values) };
}

type Sequences = readonly (readonly [table: string, last: ColumnValue])[];

/** The highest ids that AUTOINCREMENT has given out. SQLite creates their table with the first table that needs it. */
export function readSequences(sql: DatabaseSync): Sequences {
  if (!hasTable(sql, 'sqlite_sequence')) return [];
  const rows = iterateValues(sql.prepare('select name, seq from main.sqlite_sequence'));
  return [...rows].map(([name, last]) => [name as string, columnValueOf(last!)]);
}

export function writeSequences(sql: DatabaseSync, sequences: Sequences): void {
  if (!hasTable(sql, 'sqlite_sequence')) return;
  sql.exec('delete from main.sqlite_sequence');
  const add = sql.prepare('insert into main.sqlite_sequence values (?, ?)');
  for (const [table, last] of sequences) add.run(table, bindValue(last));
}

function hasTable(sql: DatabaseSync, name: string): boolean {
  return sql.prepare('select 1 from main.sqlite_schema where name = ?').get(name) !== undefined;
}
