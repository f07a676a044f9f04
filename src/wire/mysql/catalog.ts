/**
 * A copy of a MySQL or MariaDB schema: tables, views, routines, triggers and foreign keys, as far as a session's user may
 * see them.
 *
 * The server does not say which tables a statement writes, so the proxy works that out from the text and this catalog. For
 * example, the catalog shows that `delete from orders` also changes `items`, whose foreign key has ON DELETE CASCADE.
 */
import { notOfMysqlSystem } from '../../lib/sql/mysql.ts';
import type { MysqlName, NameUse } from './names.ts';
import { hasUnclearStrings } from './statement.ts';

/** The body of a view, routine or trigger is truncated to this length. */
export const bodyChars = 15_000;

/** The queries that load the catalog. Each row has a kind, a database, a name, and details. LIMIT overrides `sql_select_limit`. */
export const mysqlCatalogQuestions: readonly string[] = [
  `table_type, table_schema, table_name, engine FROM information_schema.tables WHERE table_schema ${notOfMysqlSystem}`,
  `'view', table_schema, table_name, LEFT(view_definition, ${bodyChars}) FROM information_schema.views WHERE table_schema ${notOfMysqlSystem}`,
  `routine_type, routine_schema, routine_name, LEFT(routine_definition, ${bodyChars}), sql_data_access FROM information_schema.routines WHERE routine_schema ${notOfMysqlSystem}`,
  `'trigger', event_object_schema, event_object_table, LEFT(action_statement, ${bodyChars}), event_manipulation FROM information_schema.triggers WHERE trigger_schema ${notOfMysqlSystem}`,
  `'reference', unique_constraint_schema, referenced_table_name, constraint_schema, table_name, update_rule, delete_rule FROM information_schema.referential_constraints WHERE constraint_schema ${notOfMysqlSystem}`,
].map((rest) => `SELECT ${rest} LIMIT 1000000`);

/** MySQL shows triggers only to a user who may create them. Each row of this result is one grant. */
export const mysqlGrantsQuestion = 'SHOW GRANTS';

/** The queries for tables, views and routines, which are enough to find what a read uses. */
export const mysqlSourceQuestions: readonly string[] = mysqlCatalogQuestions.slice(0, 3);

export type Change = 'INSERT' | 'UPDATE' | 'DELETE';

interface Table extends MysqlName {
  readonly isView: boolean;
  readonly hasTransactions: boolean;
  readonly triggers: { readonly change: string; readonly body: Body }[];
  /** The tables whose foreign keys cascade: a `change` of this table causes a `childChange` in `table`. */
  readonly children: { readonly change: Change; readonly table: Table; readonly childChange: Change }[];
}

/** The code of a routine, a trigger or a view. */
export interface Body {
  readonly database: string;
  /** Empty if the user may not see it. */
  readonly sql: string;
  /** False for a view, and for a routine declared NO SQL or READS SQL DATA. Used only where `sql` is incomplete. */
  readonly mayWrite: boolean;
  /** Caches for what other files derive from `sql`. */
  pattern?: string;
  code?: string;
  hidesWrites?: boolean;
}

/** The engines that store their own rows. Others, such as MERGE and FEDERATED, show rows of other tables or servers. */
const localEngines = /^(?:|InnoDB|RocksDB|MyISAM|Aria|MEMORY|CSV|ARCHIVE|BLACKHOLE)$/i;
const writeWords = /\b(?:insert|update|delete|replace|call)\b/i;

export class MysqlCatalog {
  hasSequences = false;
  /** A SELECT can write through one of its functions. */
  hasWritingFunctions = false;
  readonly #tables = new Map<string, Table>();
  /** By kind, and then by name. */
  readonly #bodies = new Map<string, Body>();
  /** The objects whose data change without a commit to them, such as sequences, each with an explanation for users. */
  readonly #unfollowed = new Map<string, string>();
  readonly #packages = new Set<string>();
  /** The databases whose triggers the user may see; `*` means all. Null if no grants were given: the user sees all. */
  #withTriggers: Set<string> | null = null;

  /** Takes the rows of `mysqlCatalogQuestions` in their order, and perhaps those of `mysqlGrantsQuestion`. */
  constructor(rows: Iterable<readonly string[]> = []) {
    for (const [kind = '', database = '', name = '', ...details] of rows) {
      const object = { database, name };
      if (/^(?:BASE TABLE|SYSTEM VERSIONED|VIEW)$/.test(kind)) this.#addTable(object, kind, details[0] ?? '');
      else if (/^(?:view|FUNCTION|PROCEDURE)$/.test(kind)) this.#addBody(object, kind, details);
      else if (kind === 'trigger') this.#addTrigger(object, details);
      else if (kind === 'reference') this.#addReference(object, details);
      else if (kind === 'SEQUENCE') this.#addSequence(object);
      else if (kind === 'PACKAGE BODY') this.#packages.add(name.toLowerCase());
      else if (kind.startsWith('GRANT ')) this.#addGrant(kind);
    }
  }

  get hasBodies(): boolean {
    return this.#bodies.size > 0;
  }

  findBody({ bodyKind, database, name }: NameUse): Body | undefined {
    return this.#bodies.get(`${bodyKind} ${database}.${name}`.toLowerCase());
  }

  /** Why the data of this object can change without a commit to it, as those of a sequence do; else null. */
  explainUnfollowed({ database, name }: MysqlName): string | null {
    return this.#unfollowed.get(`${database}.${name}`.toLowerCase()) ?? null;
  }

  /** Whether the name may refer to a routine in a package of MariaDB, whose code the catalog lacks. */
  mayBeOfPackage({ database, name }: MysqlName): boolean {
    return [database, name].some((part) => this.#packages.has(part.toLowerCase()));
  }

  findTable({ database, name }: MysqlName): Table | undefined {
    const key = `${database}.${name}`;
    return this.#tables.get(key) ?? this.#tables.get(key.toLowerCase());
  }

  /** False if a write to it can reach other tables in a way that the catalog does not show. */
  showsAllWrites(name: MysqlName): boolean {
    const seesTriggers = ['*', name.database].some((scope) => this.#withTriggers?.has(scope) ?? true);
    return seesTriggers && this.findTable(name)?.isView !== true && this.explainUnfollowed(name) === null;
  }

  #addBody(
    { database, name }: MysqlName,
    kind: string,
    [sql = '', dataAccess = '']: readonly string[],
  ): void {
    const mayWrite = kind !== 'view' && !/^(?:NO|READS) SQL/.test(dataAccess);
    const body = { database, sql, mayWrite };
    this.#bodies.set(`${kind} ${database}.${name}`.toLowerCase(), body);
    if (kind === 'FUNCTION') this.hasWritingFunctions ||= !isWholeBody(body) || writeWords.test(sql);
  }

  #addTrigger(table: MysqlName, [sql = '', change]: readonly string[]): void {
    const body = { database: table.database, sql, mayWrite: true };
    this.findTable(table)?.triggers.push({ change: change!, body });
  }

  #addSequence({ database, name }: MysqlName): void {
    this.hasSequences = true;
    const key = `${database}.${name}`.toLowerCase();
    this.#unfollowed.set(key, 'it reads a sequence, and a replica has other values of it');
  }

  #addGrant(grant: string): void {
    const [, database] = /\b(?:ALL PRIVILEGES|TRIGGER)\b.* ON [`"]?(.*?)[`"]?\.\* TO /.exec(grant) ?? [];
    this.#withTriggers ??= new Set();
    if (database !== undefined) this.#withTriggers.add(database.replaceAll('\\', ''));
  }

  #addTable({ database, name }: MysqlName, kind: string, engine: string): void {
    const key = `${database}.${name}`;
    const hasTransactions = /^(?:|InnoDB|RocksDB)$/i.test(engine);
    const table = { database, name, isView: kind === 'VIEW', hasTransactions, triggers: [], children: [] };
    this.#tables.set(key, table);
    // Only some servers ignore the case of names.
    if (!this.#tables.has(key.toLowerCase())) this.#tables.set(key.toLowerCase(), table);
    if (!localEngines.test(engine))
      this.#unfollowed.set(
        key.toLowerCase(),
        `it reads a table of ${engine}, whose writes replab does not see`,
      );
  }

  #addReference(
    parent: MysqlName,
    [database = '', name = '', onUpdate = '', onDelete = '']: readonly string[],
  ): void {
    const children = this.findTable(parent)?.children;
    const table = this.findTable({ database, name });
    if (children === undefined || table === undefined) return;
    if (/^(?:CASCADE|SET)/.test(onUpdate)) children.push({ change: 'UPDATE', table, childChange: 'UPDATE' });
    if (/^(?:CASCADE|SET)/.test(onDelete))
      children.push({ change: 'DELETE', table, childChange: onDelete === 'CASCADE' ? 'DELETE' : 'UPDATE' });
  }
}

export function isWholeBody({ sql }: Body): boolean {
  return sql !== '' && sql.length < bodyChars;
}

/**
 * Whether the body may have writes that its text does not show. It may be hidden or truncated. And MySQL lists a body
 * without the escapes of its strings, so code may look like the inside of a string.
 */
export function mayHideWrites(body: Body): boolean {
  return (body.hidesWrites ??= isWholeBody(body)
    ? writeWords.test(body.sql) && hasUnclearStrings(body.sql)
    : body.mayWrite);
}
