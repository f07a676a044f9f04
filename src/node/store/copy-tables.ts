/**
 * Sends and receives snapshots, with which a leader copies its data to a follower. The sender *freezes* its tables. The
 * receiver *stages* the snapshot in a second set of tables in data.db, such as `replab_copy_12_kv`, so the disk needs space
 * for both. The install then renames that table to `kv` in an ordinary transaction, so a crash leaves either the old state
 * or the new one. A copy does not outlive the process at either end; it starts again.
 *
 * *Leftovers* are the old tables, and those of interrupted copies. Deleting them frees pages, but does not shrink the file.
 */
import type { DatabaseSync } from 'node:sqlite';
import type { LogFormat } from '../../replication/log/log-kinds.ts';
import type { TableItem } from '../../replication/sql/tables.ts';
import type { CopyTables, FrozenTables, StagedTables } from '../../replication/store/store-medium.ts';
import type { Capture } from './capture.ts';
import { dedupeSchema, rememberedWriter } from './dedupe-rows.ts';
import { freezeItems, freezeTables } from './frozen-tables.ts';
import { replaceHistory } from './head.ts';
import { kvSchema } from './kv-rows.ts';
import { entryWriter, logSchema } from './log-rows.ts';
import type { LogWriter } from './log-writer.ts';
import type { DataParts } from './sql/row-tables.ts';
import type { TableStore } from './table-store.ts';

const copyPrefix = 'replab_copy_';
const copiedTables = [
  { name: 'kv', schema: kvSchema, key: 'key' },
  { name: 'replab_dedupe', schema: dedupeSchema, key: 'client, seq, idx' },
  { name: 'replab_log', schema: logSchema, key: 'idx' },
] as const;
/**
 * The users' tables wait here as JSON, and only the install creates them, which takes longer with more rows. They cannot be
 * staged under other names, because their triggers and views contain their names.
 */
const itemTable = {
  name: 'replab_item',
  schema: 'create table replab_item (id integer primary key, item text not null)',
  key: 'id',
};
const stagedTables = [...copiedTables, itemTable];

/** Each `purgeLeftovers` deletes for this long. To drop a table with 1 GB at once would stop the node for seconds. */
const purgeMs = 3;
const purgeRows = 32;

interface CopiedParts extends DataParts {
  readonly capture: Capture;
  readonly logWriter: LogWriter;
  readonly tables: TableStore;
  readonly format: LogFormat;
}

export class SqliteCopyTables implements CopyTables {
  readonly #sql: DatabaseSync;
  readonly #parts: CopiedParts;
  readonly #frozen = new Set<FrozenTables>();
  /** The prefix of the tables that a running copy fills. All other tables of copies are leftovers. */
  #staging: string | null = null;
  #mayHaveLeftovers = true;

  constructor(parts: CopiedParts) {
    this.#parts = parts;
    this.#sql = parts.sql;
  }

  /** Null once the open transaction has written, because a second connection would not see those writes. */
  freeze(base: number, last: number): FrozenTables | null {
    const { sql, file, transaction, capture, format } = this.#parts;
    if (transaction.begun) return null;
    const tables = freezeItems(file, format);
    const keys = freezeTables(sql, capture, base, last);
    const frozen = {
      ...keys,
      items: tables.items,
      release() {
        keys.release();
        tables.release();
      },
    };
    this.#frozen.add(frozen);
    return { ...frozen, release: () => this.#release(frozen) };
  }

  stage(): StagedTables {
    const sql = this.#sql;
    // An index keeps its name when its table is renamed, so each copy needs a number that was never used.
    const prefix = `${copyPrefix}${String(sql.prepare('pragma schema_version').get()!['schema_version'])}_`;
    for (const { name, schema } of stagedTables) sql.exec(schema.replaceAll(name, prefix + name));
    this.#setStaging(prefix);

    const addPair = sql.prepare(`insert or replace into ${prefix}kv values (?, ?)`);
    const addEntry = entryWriter(sql, `${prefix}replab_log`);
    const addItem = sql.prepare(`insert into ${prefix}replab_item (item) values (?)`);
    return {
      addItem: (item) => void addItem.run(JSON.stringify(item)),
      addPair: (key, value) => void addPair.run(key, value),
      addWrite: rememberedWriter(sql, `${prefix}replab_dedupe`),
      addEntry,
      install: ({ head, config }) => {
        if (config !== null) addEntry({ entry: config, body: JSON.stringify(config.body), writes: null }, 0);
        this.#parts.tables.install(readStagedItems(sql, prefix), () => this.#swapTables(prefix));
        replaceHistory(sql, head);
        this.#setStaging(null);
      },
      cancel: () => {
        if (this.#staging === prefix) this.#setStaging(null);
      },
    };
  }

  hasLeftovers(): boolean {
    this.#mayHaveLeftovers &&= this.#findLeftover() !== undefined;
    return this.#mayHaveLeftovers;
  }

  /** Deletes some rows of one leftover table, and drops the table once it is empty. */
  purgeLeftovers(): void {
    if (!this.hasLeftovers()) return;
    const table = this.#findLeftover()!;
    this.#parts.transaction.write();
    const { key } = stagedTables.find(({ name }) => table.endsWith(name))!;
    const remove = this.#sql.prepare(
      `delete from ${table} where (${key}) in (select ${key} from ${table} limit ${purgeRows})`,
    );
    const endMs = performance.now() + purgeMs;
    while (remove.run().changes > 0) if (performance.now() > endMs) return;
    this.#sql.exec(`drop table ${table}`);
  }

  /** Ends all readers and the running copy. */
  reset(): void {
    for (const frozen of this.#frozen) this.#release(frozen);
    this.#setStaging(null);
  }

  #release(frozen: FrozenTables): void {
    if (this.#frozen.delete(frozen)) frozen.release();
  }

  #setStaging(prefix: string | null): void {
    this.#staging = prefix;
    this.#mayHaveLeftovers = true;
  }

  /** Puts the staged tables in place of the live ones. SQLite then prepares all statements again, to use them. */
  #swapTables(prefix: string): void {
    this.#parts.logWriter.flush();
    for (const { name } of copiedTables) {
      this.#sql.exec(`alter table ${name} rename to ${prefix}old_${name}`);
      this.#sql.exec(`alter table ${prefix}${name} rename to ${name}`);
    }
  }

  #findLeftover(): string | undefined {
    return this.#sql
      .prepare(`select name from sqlite_schema where type = 'table' and name glob '${copyPrefix}*'`)
      .all()
      .map(({ name }) => name as string)
      .find((name) => this.#staging === null || !name.startsWith(this.#staging));
  }
}

/** Reads row by row, because SQLite changes no schema while a statement is open. */
function* readStagedItems(sql: DatabaseSync, prefix: string): Generator<TableItem> {
  const next = sql.prepare(`select id, item from ${prefix}replab_item where id > ? order by id limit 1`);
  for (let row = next.get(0); row !== undefined; row = next.get(row['id']!))
    yield JSON.parse(row['item'] as string) as TableItem;
}
