import type { DatabaseSync } from 'node:sqlite';
import type { LogFormat } from '../../replication/log/log-kinds.ts';
import type { CostlyNames } from '../../replication/sql/cost.ts';
import type { SqlTables, SqlText, SqlWriteOp, TableItem } from '../../replication/sql/tables.ts';
import type { Checkpoint } from '../../replication/store/store.ts';
import { readPageItems } from './pages/page-rows.ts';
import type { RequestValues } from './sql/sql-functions.ts';
import { readTableItems } from './sql/table-items.ts';

/** The users' SQL tables. They are in data.db (`sql/`), or under physical replication in a file of their own (`pages/`). */
export interface TableStore extends SqlTables {
  /** Runs a write. `values` has the time and the random seed, if the caller has chosen them. */
  execute(op: SqlWriteOp, values?: RequestValues): ReturnType<SqlTables['execute']>;
  /** Runs a write and rolls it back, so that its rows can be committed later. */
  draft(text: SqlText, values?: RequestValues): ReturnType<SqlTables['draft']>;
  /** The names in the schema whose use may make a statement run long. */
  findCostlyNames(): CostlyNames;
  /** Gives `use` a database with the present keys and tables. Another process may lock it, but must not commit. */
  lendFile<T>(use: (file: string) => T): T;
  /** Replaces the tables with those of a snapshot. It calls `swapKeys`, which replaces `kv`, while no view names that table. */
  install(items: Iterable<TableItem>, swapKeys: () => void): void;
  checkpoint(): Omit<Checkpoint, 'at'>;
  /** Drops what is cached in memory, after a rollback. */
  forget(): void;
  close(): void;
}

/** Everything in a data.db that belongs to its digest, apart from the table `kv`. */
export function readItems(sql: DatabaseSync, { kind, publication }: LogFormat): Generator<TableItem> {
  return kind === 'wal' ? readPageItems(sql) : readTableItems(sql, publication);
}
