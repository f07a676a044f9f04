/**
 * The keys and the users' tables under physical replication (`--log wal`). They are in a database of their own, pages.db,
 * and each write is one commit of it. If an UPDATE changes pages 2 and 5, its log entry has the images of those two pages,
 * and a follower writes them into its own pages.db without running any SQL.
 *
 * pages.db is only a working copy. data.db keeps the committed image of each page, so `discard` loses no committed write.
 */
import { statSync } from 'node:fs';
import type { DatabaseSync } from 'node:sqlite';
import type { EntryBody } from '../../../replication/log/entry.ts';
import { maxEntryBytes } from '../../../replication/requests/limits.ts';
import { growth } from '../../../replication/store/rows.ts';
import type {
  OrRefused,
  SqlReadOp,
  SqlResult,
  SqlWriteOp,
  TableItem,
} from '../../../replication/sql/tables.ts';
import type { KvTable } from '../../../replication/store/store-medium.ts';
import { kvStatements, type KvStatements } from '../kv-rows.ts';
import { refuseSqlError } from '../sql/refusal.ts';
import { parseRequest } from '../sql/request-rules.ts';
import type { DataParts } from '../sql/row-tables.ts';
import type { RequestValues } from '../sql/sql-functions.ts';
import { tooManyChanges } from '../sql/table-transaction.ts';
import { UserConnection, type SqlSetting } from '../sql/user-connection.ts';
import { listSqlWarnings } from '../sql/warnings.ts';
import type { TableStore } from '../table-store.ts';
import { PageFile } from './page-file.ts';
import { pageRows, readSavedPages, type PageRows } from './page-rows.ts';

type PagesBody = EntryBody & { readonly kind: 'pages' };

interface Opened {
  readonly sql: DatabaseSync;
  readonly keys: KvStatements;
  user?: UserConnection;
}

export class PageTables implements TableStore {
  readonly #data: DataParts;
  readonly #setting: SqlSetting;
  readonly #file: PageFile;
  readonly #savedPages: PageRows;
  #lastOpened: Opened | null = null;
  /** The number of keys that the uncommitted write has added. */
  #addedKeys = 0;

  constructor(data: DataParts, path: string, setting: SqlSetting) {
    this.#data = data;
    this.#setting = setting;
    this.#savedPages = pageRows(data.sql);
    this.#file = new PageFile(path, setting.format.pageSize, () => readSavedPages(data.sql));
  }

  readonly kv: KvTable = {
    get: (key) => this.#opened.keys.get(key),
    pairsAfter: (key) => this.#opened.keys.pairsAfter(key),
    assign: (key, value) => {
      const { sql, keys } = this.#opened;
      if (!sql.isTransaction) sql.exec('begin');
      const old = keys.assign(key, value);
      this.#addedKeys += growth({ key, old, new: value });
      return old;
    },
    // A follower applies pages, and never changes of rows.
    tryChange: () => false,
  };

  execute(op: SqlWriteOp, values?: RequestValues): ReturnType<TableStore['execute']> {
    this.#data.transaction.write();
    const ran = this.#runRequest(op, values);
    if (!ran.ok) return ran;
    const body = this.commitPages();
    if (body === null) return refuseSqlError(tooManyChanges());
    return { ...ran, body: body.pages.length > 0 ? body : null };
  }

  draft(): ReturnType<TableStore['draft']> {
    return { ok: false, code: 'unsupported', detail: 'a wal log has one writer at a time' };
  }

  read(op: SqlReadOp): ReturnType<TableStore['read']> {
    return this.#user.read(op);
  }

  /** Commits pages.db, and returns the body of the log entry. Null, and the write is undone, if the entry would be too large. */
  commitPages(): PagesBody | null {
    const { sql } = this.#opened;
    const { pageSize } = this.#setting.format;
    const keys = this.#data.head().keys + this.#addedKeys;
    this.#addedKeys = 0;
    sql.exec('commit');
    const pageCount = sql.prepare('pragma page_count').get()!['page_count'] as number;
    let pages = this.#file.takeCommit();
    // The first entry has the whole file, because the pages of the empty database are in no earlier entry.
    if (this.#savedPages.isEmpty()) {
      this.#file.checkpoint();
      pages = [...this.#file.readPages()];
    }

    const base64Bytes = (pages.length * pageSize * 4) / 3;
    if (base64Bytes > maxEntryBytes) {
      this.#file.discard();
      return null;
    }
    const encoded = pages.map(([page, bytes]) => [page, bytes.toString('base64')] as const);
    const body = { kind: 'pages', pageSize, pageCount, keys, pages: encoded } as const;
    this.#savePages(body);
    return body;
  }

  apply(body: EntryBody): string | null {
    if (body.kind !== 'pages' || body.pageSize !== this.#setting.format.pageSize)
      return `this node can only apply pages of ${this.#setting.format.pageSize} bytes`;
    this.#file.writePages(body.pages.map(([page, bytes]) => [page, Buffer.from(bytes, 'base64')]));
    this.#savePages(body);
    return null;
  }

  /** The names in the schema whose use may make a statement run long. */
  findCostlyNames(): ReturnType<TableStore['findCostlyNames']> {
    return this.#user.catalog.costly;
  }

  lendFile<T>(use: (file: string) => T): T {
    this.#file.checkpoint();
    return use(this.#file.path);
  }

  /** The digest of the pages covers the schema. */
  hashTableDefinitions(): number {
    return 0;
  }

  /** Replaces the data with those of a snapshot. `swapKeys` replaces the table `kv` in data.db. */
  install(items: Iterable<TableItem>, swapKeys: () => void): void {
    swapKeys();
    this.#file.discard();
    this.#savedPages.clear();
    for (const item of items) if ('page' in item) this.#savedPages.save(0, item.page, item.bytes);
  }

  checkpoint(): ReturnType<TableStore['checkpoint']> {
    const file = this.#file;
    file.checkpoint();
    const { pageSize } = this.#setting.format;
    return { file: file.path, bytes: statSync(file.path).size, pageSize, sha256: file.hashContents() };
  }

  /** Drops the uncommitted state and the caches, after a rollback. */
  forget(): void {
    this.#addedKeys = 0;
    this.#file.discard();
  }

  close(): void {
    this.#file.discard();
  }

  get #opened(): Opened {
    const sql = this.#file.open();
    if (this.#lastOpened?.sql !== sql) this.#lastOpened = { sql, keys: kvStatements(sql) };
    return this.#lastOpened;
  }

  get #user(): UserConnection {
    const opened = this.#opened;
    opened.user ??= new UserConnection(opened.sql, this.#setting);
    return opened.user;
  }

  /** Leaves the transaction open, unless it is refused. */
  #runRequest(op: SqlWriteOp, values?: RequestValues): OrRefused<{ readonly result: SqlResult }> {
    const connection = this.#user;
    const { sql } = connection;
    sql.exec('begin');
    try {
      const parsed = parseRequest(op);
      connection.beginRequest(parsed, values);
      const statements = parsed.map((statement) => connection.run(statement));
      const warnings = listSqlWarnings(connection, parsed, this.#setting.format);
      return { ok: true, result: { kind: 'sql', statements, warnings } };
    } catch (error) {
      if (sql.isTransaction) sql.exec('rollback');
      connection.forgetCatalog();
      return refuseSqlError(error);
    }
  }

  /** Saves the pages in data.db too, in the transaction of the log. */
  #savePages({ pages, keys }: PagesBody): void {
    const head = this.#data.head();
    for (const [page, bytes] of pages) head.digest = this.#savedPages.save(head.digest, page, bytes);
    head.keys = keys;
  }
}
