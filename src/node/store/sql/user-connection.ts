/**
 * Runs the SQL of users on a connection that replab also uses for its own tables. While a user's statement runs, an
 * authorizer limits what it may do, and the sizes of values and results are limited. So `SELECT * FROM t` returns rows, up
 * to `maxResult`, and `PRAGMA journal_mode` is refused. The caller begins and ends the transaction.
 */
import { randomBytes } from 'node:crypto';
import { constants, type DatabaseSync, type StatementSync } from 'node:sqlite';
import type { ColumnValue } from '../../../replication/log/entry.ts';
import { maxResult, maxValueBytes } from '../../../replication/requests/limits.ts';
import type { LogFormat } from '../../../replication/log/log-kinds.ts';
import { findCostlyNames, type CostlyNames } from '../../../replication/sql/cost.ts';
import { isKeyword, tokenizeSql, type SqlToken } from '../../../replication/sql/sql-tokens.ts';
import { changesSchema, replacesRows, writesRows } from '../../../replication/sql/statements.ts';
import type { SqlReadOp, SqlTables, StatementResult } from '../../../replication/sql/tables.ts';
import { listDefinitions } from '../../../replication/sql/table-definitions.ts';
import { findDenial, type SqlRights } from './authorizer.ts';
import { describeObject, readCatalog, type Catalog } from './catalog.ts';
import { columnValueOf, iterateValues } from './column-values.ts';
import { refuseSqlError, SqlRefusal } from './refusal.ts';
import { checkSchema, parseRequest, type BoundStatement } from './request-rules.ts';
import { SqlFunctions, type RequestValues } from './sql-functions.ts';

/** The facts about its node that a store needs for SQL. */
export interface SqlSetting {
  readonly format: LogFormat;
  readonly node: string;
  /** The node's wall clock, which a fault may have changed. */
  wall(): number;
  /** The seed of `random()` for a request. Without it, each seed is random. */
  drawSeed?(): string;
  /** Without it, a request may run for any time. */
  readonly timeLimitMs?: number;
}

export function drawValues(setting: SqlSetting): RequestValues {
  return { wall: Math.floor(setting.wall()), seed: setting.drawSeed?.() ?? randomBytes(8).toString('hex') };
}

/** The schema, with facts that are derived from its text. */
interface KnownCatalog extends Catalog {
  /** The names whose use may make a statement run long. */
  readonly costly: CostlyNames;
  /** A constraint or a trigger uses REPLACE. */
  readonly hasReplace: boolean;
  /** The schema names `last_insert_rowid` or `changes`. */
  readonly readsWriteCounters: boolean;
}

function readsWriteCounters(tokens: readonly SqlToken[]): boolean {
  return tokens.some(({ text }) => text === 'last_insert_rowid' || text === 'changes');
}

interface Limits {
  length: number;
}

export class UserConnection {
  readonly sql: DatabaseSync;
  readonly functions: SqlFunctions;
  readonly #setting: SqlSetting;
  readonly #selectChanges: StatementSync;
  readonly #pragmas = new Map<string, boolean>();
  #catalog: KnownCatalog | null = null;
  /** Null while replab's own statements run. */
  #rights: SqlRights | null = null;
  #denial: string | null = null;
  #alteredTable: string | null = null;
  /** The rows and characters that the results of the request may still have. */
  #resultBudget = { ...maxResult };

  constructor(sql: DatabaseSync, setting: SqlSetting) {
    this.sql = sql;
    this.#setting = setting;
    this.functions = new SqlFunctions(sql, setting.node);
    this.#selectChanges = sql.prepare('select changes() as count');
    // It stays set, because SQLite compiles all statements again after each change of the authorizer.
    sql.setAuthorizer((code, first, second, database, source) => {
      if (this.#rights === null) return constants.SQLITE_OK;
      if (code === constants.SQLITE_DROP_TABLE) this.#alteredTable = first;
      if (code === constants.SQLITE_ALTER_TABLE) this.#alteredTable = second;
      const action = {
        code,
        first: first ?? '',
        second: second ?? '',
        database: database ?? '',
        source: source ?? '',
      };
      const denial = findDenial(action, this.#rights);
      this.#denial ??= denial;
      return denial === null ? constants.SQLITE_OK : constants.SQLITE_DENY;
    });
  }

  get catalog(): KnownCatalog {
    if (this.#catalog === null) {
      const catalog = readCatalog(this.sql, this.#setting.format.publication);
      const tokens = catalog.objects.flatMap(({ create }) => tokenizeSql(create));
      this.#catalog = {
        ...catalog,
        costly: findCostlyNames(catalog.objects),
        hasReplace: replacesRows(tokens),
        readsWriteCounters: readsWriteCounters(tokens),
      };
    }
    return this.#catalog;
  }

  /** Call it after a rollback, and after a change of the schema that `run` has not made. */
  forgetCatalog(): void {
    this.#catalog = null;
  }

  /** Each change makes SQLite compile all statements again, so an equal value is not set. */
  setPragma(name: 'recursive_triggers' | 'ignore_check_constraints', value: boolean): void {
    if (this.#pragmas.get(name) !== value) this.sql.exec(`pragma ${name} = ${value}`);
    this.#pragmas.set(name, value);
  }

  /** Returns the values with which the statements of the request run: the given ones, or those of this node. */
  beginRequest(statements: readonly BoundStatement[], given?: RequestValues): RequestValues {
    const values = given ?? drawValues(this.#setting);
    this.functions.begin(values);
    this.#resultBudget = { ...maxResult };
    // `last_insert_rowid()` and `changes()` would describe a write of replab, or of another client. The REPLACE sets the
    // first to 0, and the DELETE of no rows the second.
    if (this.catalog.readsWriteCounters || statements.some(({ tokens }) => readsWriteCounters(tokens)))
      this.sql.exec(`
        create temp table if not exists replab_blank (unused);
        replace into replab_blank (rowid) values (0);
        delete from replab_blank where false`);
    return values;
  }

  /** `onAlter` is called before the statement alters or drops a table. */
  run(statement: BoundStatement, onAlter?: (table: string) => void): StatementResult {
    const isSchema = changesSchema(statement);
    // No trigger sees the delete that REPLACE implies unless triggers are recursive. But then the usual trigger that
    // updates its own row would never end, so they are recursive only where they must be.
    this.setPragma('recursive_triggers', replacesRows(statement.tokens) || this.catalog.hasReplace);
    this.setPragma('ignore_check_constraints', false);
    const result = this.#run(statement, isSchema ? 'schema' : 'write', onAlter);
    if (isSchema) {
      this.forgetCatalog();
      checkSchema(this.catalog);
      // The result of ALTER TABLE can have the columns of an internal query, with which SQLite checks the table.
      return { ...result, columns: [], rows: [] };
    }
    if (!writesRows(statement)) return result;
    return { ...result, changed: this.#selectChanges.get()!['count'] as number };
  }

  read(op: SqlReadOp): ReturnType<SqlTables['read']> {
    if (op.kind === 'tables') {
      const tables = this.catalog.tables.map(({ name, columns, key }) => ({ name, columns, key }));
      return {
        ok: true,
        result: {
          kind: 'tables',
          tables,
          objects: this.catalog.others.map(describeObject),
          definitions: this.catalog.tables.flatMap(listDefinitions),
        },
      };
    }
    try {
      const parsed = parseRequest(op);
      this.beginRequest(parsed);
      // EXPLAIN compiles a write, and does not run it.
      const statements = parsed.map((statement) =>
        this.#run(statement, isKeyword(statement.tokens[0], 'explain') ? 'write' : 'read'),
      );
      return { ok: true, result: { kind: 'sql', statements, warnings: [] } };
    } catch (error) {
      const refused = refuseSqlError(error);
      const mayBeUnpublished =
        this.#setting.format.publication !== null && /^no such (table|column)/.test(refused.detail);
      return mayBeUnpublished
        ? {
            ...refused,
            detail: `${refused.detail}. Followers have only the tables and columns that are listed in --publish`,
          }
        : refused;
    }
  }

  #run(
    { text, params, number }: BoundStatement,
    rights: SqlRights,
    onAlter?: (table: string) => void,
  ): StatementResult {
    this.#alteredTable = null;
    const prepared = this.#asUser(rights, number, () => this.sql.prepare(text));
    // SQLite ignores the rest after the first statement.
    if (prepared.sourceSQL.length < text.length)
      throw new SqlRefusal(
        'sql-error',
        `incomplete or misplaced statement after: ${prepared.sourceSQL.slice(-40)}`,
      );
    if (this.#alteredTable !== null) onAlter?.(this.#alteredTable);
    const columns = prepared.columns().map(({ name }) => name);
    const rows: (readonly ColumnValue[])[] = [];
    const more = this.#asUser(rights, number, () => {
      // Stopping early is safe, because a statement with RETURNING has made all its changes before its first row.
      for (const values of iterateValues(prepared, params)) {
        if (this.#resultBudget.rows <= 0 || this.#resultBudget.chars <= 0) return true;
        const row = values.map(columnValueOf);
        rows.push(row);
        this.#resultBudget.rows -= 1;
        this.#resultBudget.chars -= JSON.stringify(row).length;
      }
      return false;
    });
    return { columns, rows, more, changed: 0 };
  }

  /** Runs `work` with a user's rights and limits. `number` names the statement in errors, if the request has several. */
  #asUser<T>(rights: SqlRights, number: number | null, work: () => T): T {
    const { limits } = this.sql as unknown as { readonly limits?: Limits };
    const length = limits?.length ?? 0;
    if (limits !== undefined) limits.length = 2 * maxValueBytes;
    this.#rights = rights;
    this.#denial = null;
    try {
      return work();
    } catch (error) {
      if (number !== null && error instanceof Error && 'errcode' in error)
        error.message += ` (statement ${number})`;
      throw this.#denial === null ? error : new SqlRefusal('sql-not-allowed', this.#denial);
    } finally {
      this.#rights = null;
      if (limits !== undefined) limits.length = length;
    }
  }
}
