/** The types for SQL on the users' tables: requests, their results, and the interface through which a store runs them. */
import { hash48, type Hash48 } from '../../lib/hash.ts';
import type { ColumnValue, EntryBody, Row, RowChange } from '../log/entry.ts';
import type { RefusedCode } from '../requests/request.ts';
import { rowHash } from '../store/rows.ts';

/** One transaction. Each `?` in the text takes the next of `params`. */
export interface SqlText {
  readonly sql: string;
  readonly params?: readonly ColumnValue[];
  /** The refusal of a database server ends with `(statement N)`, as that of a built-in node does, or with `(statement N, state SQLSTATE)`. */
  readonly isNumbered?: true;
}

export interface SqlWriteOp extends SqlText {
  readonly kind: 'sql';
  /** The transaction stays open for this long before it commits. */
  readonly holdMs?: number;
  /** Set by the replica: the transaction has run already, and only has to commit. */
  readonly draft?: SqlDraft;
}

export type SqlReadOp =
  | ({ readonly kind: 'query' } & SqlText)
  /** Lists the tables that are replicated. */
  | { readonly kind: 'tables' };

/** The effect of a transaction that has run and is not committed. No other request can see it. */
export interface SqlDraft {
  /** A hash of the schema whose constraints and triggers it has obeyed. */
  readonly schema: Hash48;
  readonly changes: readonly RowChange[];
  readonly result: SqlResult;
}

export interface StatementResult {
  /** Empty for a statement that returns no rows. */
  readonly columns: readonly string[];
  readonly rows: readonly (readonly ColumnValue[])[];
  /** The statement has more rows than a result can hold. */
  readonly more: boolean;
  /** The number of rows that it inserted, updated or deleted, without those of triggers. */
  readonly changed: number;
}

export interface SqlResult {
  readonly kind: 'sql';
  readonly statements: readonly StatementResult[];
  /** Sentences, such as the reasons why the statements may have another effect on other nodes. */
  readonly warnings: readonly string[];
}

/** A table as all nodes have it: under `publish`, only with its published columns. Generated columns are left out. */
export interface TableShape {
  readonly name: string;
  readonly columns: readonly string[];
  /** The columns of the primary key; empty if there is none. */
  readonly key: readonly string[];
}

/** One part of the definition of a table. Its text does not depend on the settings of a server. */
export interface TableDefinition {
  readonly table: string;
  /** Null for a constraint or an option of the whole table. */
  readonly column: string | null;
  readonly text: string;
}

export interface TablesResult {
  readonly kind: 'tables';
  readonly tables: readonly TableShape[];
  /** The indexes, views and triggers, each with its name and a hash of its definition. */
  readonly objects: readonly string[];
  /** Only the built-in nodes list them here. */
  readonly definitions?: readonly TableDefinition[];
}

export interface Refused {
  readonly ok: false;
  readonly code: RefusedCode;
  readonly detail?: string;
}

export type OrRefused<T> = ({ readonly ok: true } & T) | Refused;

/**
 * The tables of the users, and the entries that change them. Each call that changes rows also updates the digest in the
 * head. A call that is refused, or whose entry does not fit, has changed nothing.
 */
export interface SqlTables {
  /** `body` is null if nothing has changed. */
  execute(op: SqlWriteOp): OrRefused<{ readonly result: SqlResult; readonly body: EntryBody | null }>;
  /** Runs the transaction and takes it back. Only its automatic ids stay used. */
  draft(text: SqlText): OrRefused<{ readonly draft: SqlDraft }>;
  read(op: SqlReadOp): OrRefused<{ readonly result: SqlResult | TablesResult }>;
  /** Returns why the entry does not fit, or null. */
  apply(body: EntryBody): string | null;
  /** A hash of the definitions of the tables; 0 without tables, or if the digest already covers them. */
  hashTableDefinitions(): Hash48;
}

/** A part of a snapshot: of the users' tables, or of the file that a wal log copies. */
export type TableItem =
  /** `name` is its text in the digest, as `describeObject` gives it. */
  | { readonly create: string; readonly name: string }
  | { readonly table: string; readonly rowid: ColumnValue; readonly row: Row }
  /** The highest id that AUTOINCREMENT has given out for a table. */
  | { readonly sequence: string; readonly last: ColumnValue }
  /** The bytes of a page, in base64. */
  | { readonly page: number; readonly bytes: string }
  /** The number of keys in the pages. */
  | { readonly keys: number };

/** The part of the digest that belongs to the item. */
export function itemHash(item: TableItem): Hash48 {
  if ('row' in item) return rowHash(item.table, item.row);
  if ('page' in item) return hash48(item.bytes, item.page);
  return 'create' in item ? hash48(item.name) : 0;
}
