/**
 * Decides what the SQL of a user may do, so that all its effects can be replicated. While SQLite compiles a statement, it
 * asks about each action, including those inside triggers and views. `DELETE FROM kv` brings the action DELETE on the table
 * kv, which is denied with "SQL can only read the table kv."
 */
import { constants } from 'node:sqlite';
import { oneTransaction, reservedNames } from './request-rules.ts';

/** One action that SQLite asks about (sqlite.org/c3ref/c_alter_table.html). */
export interface SqlAction {
  readonly code: number;
  /** The two arguments depend on `code`: for READ the table and the column, for PRAGMA its name and its value. */
  readonly first: string;
  readonly second: string;
  readonly database: string;
  /** The trigger or the view that the action is part of; empty for the statement itself. */
  readonly source: string;
}

export type SqlRights = 'read' | 'write' | 'schema';

const codesOf = (...names: readonly string[]): readonly number[] =>
  names.map((name) => constants[`SQLITE_${name}` as keyof typeof constants]);

const rowWrites = codesOf('INSERT', 'UPDATE', 'DELETE');
const schemaChanges = codesOf(
  ...['TABLE', 'INDEX', 'VIEW', 'TRIGGER'].flatMap((object) => [`CREATE_${object}`, `DROP_${object}`]),
  'ALTER_TABLE',
  'REINDEX',
);
/** The allowed pragmas. `quick_check` is among them because ALTER TABLE runs it by itself. */
const readingPragmas = [
  'table_info',
  'table_xinfo',
  'table_list',
  'index_list',
  'index_info',
  'index_xinfo',
  'quick_check',
];

const notReplicated = 'Temporary objects, virtual tables, ATTACH and ANALYZE are not replicated.';
const keysAreReadOnly = 'SQL can only read the table kv. Write keys with `put`.';

/** Why a user's statement may not take this action; null if it may. */
export function findDenial(action: SqlAction, rights: SqlRights): string | null {
  const { code, first, second } = action;
  if (rowWrites.includes(code)) return findWriteDenial(action, rights);
  if (schemaChanges.includes(code)) {
    if (rights === 'read') return 'This request may only read.';
    return first === 'kv' || second === 'kv' ? keysAreReadOnly : null;
  }
  switch (code) {
    case constants.SQLITE_SELECT:
    case constants.SQLITE_FUNCTION:
      return null;
    case constants.SQLITE_READ:
      return first.toLowerCase().startsWith('replab_') ? reservedNames : null;
    case constants.SQLITE_PRAGMA:
      return readingPragmas.includes(first.toLowerCase())
        ? null
        : `PRAGMA ${first} concerns the whole node. Only those that describe tables, such as table_info, are allowed.`;
    case constants.SQLITE_TRANSACTION:
    case constants.SQLITE_SAVEPOINT:
      return oneTransaction;
    case constants.SQLITE_RECURSIVE:
      return "A recursive query may never end, and a follower has no time limit. To make many rows, select from json_each('[1,2,3]').";
    default:
      return notReplicated;
  }
}

function findWriteDenial(
  { code, first: table, database, source }: SqlAction,
  rights: SqlRights,
): string | null {
  if (database === 'temp' && code === constants.SQLITE_INSERT) return notReplicated;
  // SQLite also asks about its own writes to the schema table. Direct ones it refuses anyway.
  if (table === 'sqlite_master' || table === 'sqlite_temp_master') return null;
  if (rights === 'read') return 'This request may only read.';
  if (table === 'kv') return keysAreReadOnly;
  // Only replab's own triggers may write to its tables.
  if (table.startsWith('replab_')) return source.startsWith('replab_') ? null : reservedNames;
  return table === 'sqlite_sequence' && rights !== 'schema'
    ? 'Writes to sqlite_sequence are not replicated.'
    : null;
}
