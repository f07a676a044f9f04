/**
 * Turns an SQL request into a log entry on the leader, and applies such an entry on a follower. Under a logical or trigger
 * log, `UPDATE t SET n = n + 1` becomes an entry with the changed rows; under a statement log, one with the statement. The
 * users' tables are in data.db with the log, and each request is a savepoint in the transaction that changes both.
 *
 * A *draft* (`--log-order commit`) stands for a transaction that overlaps others. It runs and is rolled back, and its later
 * commit writes its rows, if they still have their old values.
 */
import type { DatabaseSync } from 'node:sqlite';
import { rmSync, statSync } from 'node:fs';
import { addHash, hash48, type Hash48 } from '../../../lib/hash.ts';
import type { EntryBody, ReplacedValues, RowChange } from '../../../replication/log/entry.ts';
import { logKinds } from '../../../replication/log/log-kinds.ts';
import { changesSchema, splitStatements } from '../../../replication/sql/statements.ts';
import type {
  OrRefused,
  SqlDraft,
  SqlReadOp,
  SqlResult,
  SqlText,
  SqlWriteOp,
  TableItem,
} from '../../../replication/sql/tables.ts';
import { hashDefinitions } from '../../../replication/sql/table-definitions.ts';
import type { Head } from '../../../replication/store/store-medium.ts';
import type { TableStore } from '../table-store.ts';
import type { Transaction } from '../transaction.ts';
import { readCatalog, readSequences, writeSequences, type Catalog } from './catalog.ts';
import { fullCode, refuseSqlError, SqlRefusal } from './refusal.ts';
import { parseRequest } from './request-rules.ts';
import type { RequestValues } from './sql-functions.ts';
import { TableCapture, changeTableSchema } from './table-capture.ts';
import { dropUserObjects, writeTableItems, readTableItems } from './table-items.ts';
import { TableTransaction, type TableParts } from './table-transaction.ts';
import { UserConnection, type SqlSetting } from './user-connection.ts';
import { listSqlWarnings } from './warnings.ts';
import { kvSchema } from '../kv-rows.ts';
import { iterateValues } from './column-values.ts';
import { TableConnection } from '../table-connection.ts';

/** The parts of an open data.db. */
export interface DataParts {
  readonly file: string;
  readonly sql: DatabaseSync;
  readonly transaction: Transaction;
  head(): Head;
}

interface Logged {
  readonly result: SqlResult;
  readonly body: EntryBody | null;
}

export class RowTables implements TableStore {
  readonly #data: DataParts;
  readonly #setting: SqlSetting;
  #lazyParts: TableParts | null = null;
  #hashed: { readonly catalog: Catalog; readonly hash: Hash48 } | null = null;

  constructor(data: DataParts, setting: SqlSetting) {
    this.#data = data;
    this.#setting = setting;
  }

  /** `presets` has the time and the random seed for the request, if the caller has chosen them. */
  execute(op: SqlWriteOp, presets?: RequestValues): OrRefused<Logged> {
    const { draft } = op;
    if (draft !== undefined) return this.#commitDraft(op, draft);
    const { kind, replacesValues, publication } = this.#setting.format;
    const { repeatsStatements } = logKinds[kind];
    return this.#transact(!repeatsStatements, (request): Logged => {
      const sequences = replacesValues ? readSequences(this.#data.sql) : [];
      const { result, values } = this.#runRequest(request, op, { values: presets });
      if (repeatsStatements)
        return { result, body: describeStatement(op, replacesValues ? { ...values, sequences } : undefined) };
      // Under `--publish`, a write without steps may have changed an unpublished table. It needs an entry too, so that
      // a retry is recognised.
      const isEmpty = request.steps.length === 0 && publication === null;
      return { result, body: isEmpty ? null : this.#describeSteps(request.steps) };
    });
  }

  draft(text: SqlText, values?: RequestValues): OrRefused<{ readonly draft: SqlDraft }> {
    const { sql, head } = this.#data;
    const { digest } = head();
    const drafted = this.#transact(true, (request) => {
      if (splitStatements(text.sql).some(changesSchema))
        throw new SqlRefusal(
          'sql-not-allowed',
          'A transaction that overlaps others cannot change the schema.',
        );
      const { result } = this.#runRequest(request, text, { values, overlaps: true });
      // As in other databases, an id that was given out is not given out again, even after a rollback.
      const sequences = readSequences(sql);
      this.#rollBack();
      writeSequences(sql, sequences);
      return {
        draft: {
          schema: this.#hashSchemaText(),
          changes: request.steps as readonly RowChange[],
          result,
        },
      };
    });
    // `#transact` has counted the rows in the digest, although they were rolled back.
    head().digest = digest;
    return drafted;
  }

  read(op: SqlReadOp): ReturnType<TableStore['read']> {
    this.#data.transaction.read();
    return this.#parts.connection.read(op);
  }

  /**
   * Returns why the entry cannot be applied, or null. A statement's entry does not say how many rows it changed: as in
   * MySQL, only an error halts a follower, and the digest shows other differences.
   */
  apply(body: EntryBody): string | null {
    const work = (request: TableTransaction): object => {
      if (body.kind === 'rows' || body.kind === 'changes') request.writeRows(body.changes);
      else if (body.kind === 'schema') this.#repeatSteps(request, body.steps);
      else if (body.kind === 'statement') {
        if (body.values !== undefined) writeSequences(this.#data.sql, body.values.sequences);
        this.#runRequest(request, body, { values: body.values });
      } else throw new SqlRefusal('sql-error', `this node cannot apply ${body.kind}`);
      return {};
    };
    const applied = this.#transact(false, work, 'retry');
    return applied.ok ? null : applied.detail!;
  }

  /** The names in the schema whose use may make a statement run long. */
  findCostlyNames(): ReturnType<TableStore['findCostlyNames']> {
    return this.#parts.connection.catalog.costly;
  }

  /** Gives another process a file with the present data. Only this connection sees uncommitted writes, so these need a copy. */
  lendFile<T>(use: (file: string) => T): T {
    const { sql, file, transaction } = this.#data;
    return transaction.begun ? withScratchCopy(sql, `${file}-scratch`, this.#setting, use) : use(file);
  }

  /**
   * A hash of the types and constraints of the tables, which the digest lacks. Each status asks for it, so it is cached
   * until the connection has a new catalog.
   */
  hashTableDefinitions(): Hash48 {
    const catalog =
      this.#lazyParts?.connection.catalog ??
      this.#hashed?.catalog ??
      readCatalog(this.#data.sql, this.#setting.format.publication);
    if (this.#hashed?.catalog !== catalog) this.#hashed = { catalog, hash: hashDefinitions(catalog.tables) };
    return this.#hashed.hash;
  }

  /** Replaces the data with those of a snapshot. `swapKeys` replaces the table `kv` in data.db. */
  install(items: Iterable<TableItem>, swapKeys: () => void): void {
    const { connection, capture } = this.#parts;
    capture.dropTriggers();
    dropUserObjects(connection);
    swapKeys();
    writeTableItems(connection, items);
  }

  checkpoint(): ReturnType<TableStore['checkpoint']> {
    const { sql, file } = this.#data;
    // It waits for no reader. A snapshot or an audit that still reads keeps a part of the WAL in place.
    sql.exec('pragma wal_checkpoint(passive)');
    const pageSize = sql.prepare('pragma page_size').get()!['page_size'] as number;
    return { file, bytes: statSync(file).size, pageSize, sha256: null };
  }

  /** Drops the uncommitted state and the caches, after a rollback. */
  forget(): void {
    this.#lazyParts?.connection.forgetCatalog();
    this.#lazyParts?.capture.forgetChanges();
  }

  close(): void {}

  /** A node that only has keys pays nothing for SQL. */
  get #parts(): TableParts {
    const { sql } = this.#data;
    const { format } = this.#setting;
    this.#lazyParts ??= {
      connection: new UserConnection(sql, this.#setting),
      capture: new TableCapture(sql, format.kind === 'trigger'),
      format,
    };
    return this.#lazyParts;
  }

  /**
   * Runs `work` in a savepoint, so that an error undoes nothing of other clients. `keepsSteps` collects the changed rows and
   * schema statements for an entry. With `retry`, a full disk fails the whole turn, because it is no reason to halt a
   * follower.
   */
  #transact<T>(
    keepsSteps: boolean,
    work: (request: TableTransaction) => T,
    onFull: 'refuse' | 'retry' = 'refuse',
  ): OrRefused<T> {
    const { sql, head } = this.#data;
    this.#data.transaction.write();
    const request = new TableTransaction(this.#parts, head().digest, keepsSteps);
    sql.exec('savepoint request');
    try {
      const done = work(request);
      this.#parts.capture.emptyChangeTable();
      sql.exec('release request');
      head().digest = request.digest;
      return { ok: true, ...done };
    } catch (error) {
      const isFull = (error as { readonly errcode?: number }).errcode === fullCode;
      if (!sql.isTransaction || (isFull && onFull === 'retry')) throw error;
      const refused = refuseSqlError(error);
      this.#rollBack();
      sql.exec('release request');
      return refused;
    }
  }

  #rollBack(): void {
    this.#data.sql.exec('rollback to request');
    this.forget();
  }

  #runRequest(
    request: TableTransaction,
    text: SqlText,
    presets: { readonly values?: RequestValues | undefined; readonly overlaps?: true } = {},
  ) {
    const { connection, format } = this.#parts;
    const parsed = parseRequest(text);
    const values = connection.beginRequest(parsed, presets.values);
    const statements = parsed.map((statement) => request.run(statement));
    const warnings = listSqlWarnings(connection, parsed, format, presets.overlaps);
    return { values, result: { kind: 'sql', statements, warnings } satisfies SqlResult };
  }

  /** Applies an entry that changes the schema. Each step is a statement or a changed row. */
  #repeatSteps(request: TableTransaction, steps: readonly (string | RowChange)[]): void {
    let rows: RowChange[] = [];
    for (const step of steps) {
      if (typeof step !== 'string') {
        rows.push(step);
        continue;
      }
      if (rows.length > 0) request.writeRows(rows);
      rows = [];
      this.#runRequest(request, { sql: step });
    }
    if (rows.length > 0) request.writeRows(rows);
  }

  /**
   * Writes the rows of a draft. A plain statement log still gets the statement. One with `replace-values` gets the rows
   * instead, as MySQL's mixed log does, because the time and the seed cannot make an overlapping statement safe.
   */
  #commitDraft(op: SqlText, { schema, changes, result }: SqlDraft): OrRefused<Logged> {
    const { kind, replacesValues } = this.#setting.format;
    const committed = this.#transact(true, (request): Logged => {
      if (schema !== this.#hashSchemaText()) throw new SqlRefusal('sql-error', 'the schema has changed');
      request.writeRows(changes);
      if (logKinds[kind].repeatsStatements && !replacesValues)
        return { result, body: describeStatement(op, undefined) };
      return { result, body: changes.length === 0 ? null : this.#describeSteps(request.steps) };
    });
    if (committed.ok) return committed;
    return {
      ...committed,
      detail: `another transaction has committed a conflicting write (${committed.detail})`,
    };
  }

  /** Shows whether the schema has changed between a draft and its commit. */
  #hashSchemaText(): Hash48 {
    return this.#parts.connection.catalog.objects.reduce(
      (sum, { create }) => addHash(sum, hash48(create)),
      0,
    );
  }

  #describeSteps(steps: readonly (string | RowChange)[]): EntryBody {
    if (!steps.every((step) => typeof step !== 'string')) return { kind: 'schema', steps };
    return { kind: this.#setting.format.kind === 'trigger' ? 'changes' : 'rows', changes: steps };
  }
}

function describeStatement({ sql, params }: SqlText, values: ReplacedValues | undefined): EntryBody {
  return {
    kind: 'statement',
    sql,
    ...(params !== undefined && { params }),
    ...(values !== undefined && { values }),
  };
}

/** While `use` runs, `file` has the keys and all tables of the users, as the open transaction of `source` sees them. */
function withScratchCopy<T>(
  source: DatabaseSync,
  file: string,
  setting: SqlSetting,
  use: (file: string) => T,
): T {
  const remove = (): void => {
    for (const suffix of ['', '-journal']) rmSync(file + suffix, { force: true });
  };
  remove();
  try {
    writeCopy(source, file, setting);
    return use(file);
  } finally {
    remove();
  }
}

function writeCopy(source: DatabaseSync, file: string, setting: SqlSetting): void {
  using sql = new TableConnection(file, { enableForeignKeyConstraints: false });
  sql.exec(`pragma synchronous = off; begin; ${kvSchema}; ${changeTableSchema}`);
  const insert = sql.prepare('insert into kv (rowid, key, value) values (?, ?, ?)');
  for (const row of iterateValues(source.prepare('select rowid, key, value from kv'))) insert.run(...row);
  const whole = { ...setting, format: { ...setting.format, publication: null } };
  writeTableItems(new UserConnection(sql, whole), readTableItems(source, null));
  sql.exec('commit');
}
