/**
 * A snapshot arrives in a second set of tables in data.db, and the install swaps their names with those of the tables
 * in use. So it is part of an ordinary transaction, and a disk has no files that a crash could leave in disagreement.
 */
import type { DatabaseSync } from 'node:sqlite';
import type { CopyTables, FrozenTables, StagedTables } from '../../replication/store-medium.ts';
import type { Capture } from './capture.ts';
import { dedupeSchema, rememberedWriter } from './dedupe-rows.ts';
import { freezeTables } from './frozen-tables.ts';
import { replaceHistory } from './head.ts';
import { kvSchema } from './kv-rows.ts';
import { entryWriter, logSchema } from './log-rows.ts';
import type { Transaction } from './transaction.ts';

const copyPrefix = 'replab_copy_';
const copiedTables = [
  { name: 'kv', schema: kvSchema, key: 'key' },
  { name: 'replab_dedupe', schema: dedupeSchema, key: 'client, seq, idx' },
  { name: 'replab_log', schema: logSchema, key: 'idx' },
] as const;

/** One sweep deletes rows for this long. To drop a table with 1 GB at once would stop the node for seconds. */
const sweepMs = 3;
const sweepRows = 32;

export class SqliteCopyTables implements CopyTables {
  readonly #sql: DatabaseSync;
  readonly #transaction: Transaction;
  readonly #capture: Capture;
  readonly #frozen = new Set<FrozenTables>();
  /** The prefix of the tables that a running copy fills. All other tables of copies are leftovers. */
  #staging: string | null = null;
  #mayHaveLeftovers = true;

  constructor(sql: DatabaseSync, transaction: Transaction, capture: Capture) {
    this.#sql = sql;
    this.#transaction = transaction;
    this.#capture = capture;
  }

  freeze(base: number, last: number): FrozenTables | null {
    if (this.#transaction.begun) return null;
    const frozen = freezeTables(this.#sql, this.#capture, base, last);
    this.#frozen.add(frozen);
    return { ...frozen, release: () => this.#release(frozen) };
  }

  stage(): StagedTables {
    const sql = this.#sql;
    // An index keeps its name when its table is renamed, so each copy needs a number that was never used.
    const prefix = `${copyPrefix}${String(sql.prepare('pragma schema_version').get()!['schema_version'])}_`;
    for (const { name, schema } of copiedTables) sql.exec(schema.replaceAll(name, prefix + name));
    this.#setStaging(prefix);
    const addPair = sql.prepare(`insert or replace into ${prefix}kv values (?, ?)`);
    const addEntry = entryWriter(sql, `${prefix}replab_log`);
    return {
      addItem: () => undefined,
      addPair: (key, value) => void addPair.run(key, value),
      addWrite: rememberedWriter(sql, `${prefix}replab_dedupe`),
      addEntry,
      install: ({ head, config }) => {
        if (config !== null) addEntry({ entry: config, body: JSON.stringify(config.body), writes: null }, 0);
        this.#swapTables(prefix);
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

  sweep(): void {
    if (!this.hasLeftovers()) return;
    const table = this.#findLeftover()!;
    this.#transaction.write();
    const { key } = copiedTables.find(({ name }) => table.endsWith(name))!;
    const remove = this.#sql.prepare(
      `delete from ${table} where (${key}) in (select ${key} from ${table} limit ${sweepRows})`,
    );
    const endMs = performance.now() + sweepMs;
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

  /** SQLite prepares all statements again, so they then use the new tables. Triggers would stay with the old ones. */
  #swapTables(prefix: string): void {
    this.#capture.pause();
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
