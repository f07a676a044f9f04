import type { DatabaseSync } from 'node:sqlite';
import type { LogFormat } from '../../replication/log/log-kinds.ts';
import type { CostlyNames } from '../../replication/sql/cost.ts';
import type { SqlTables, SqlText, SqlWriteOp, TableItem } from '../../replication/sql/tables.ts';
import type { Checkpoint } from '../../replication/store/store.ts';
import { readPageItems } from './pages/page-rows.ts';
import type { RequestValues } from './sql/sql-functions.ts';
import { readTableItems } from './sql/table-items.ts';

/** The users' tables of a store: in data.db (`sql/`), or in a file of their own for a wal log (`pages/`). */
export interface TableStore extends SqlTables {
  execute(op: SqlWriteOp, values?: RequestValues): ReturnType<SqlTables['execute']>;
  draft(text: SqlText, values?: RequestValues): ReturnType<SqlTables['draft']>;
  findCostlyNames(): CostlyNames;
  /** Gives `use` a database with the present keys and tables. Another process may lock it, but must not commit. */
  lendFile<T>(use: (file: string) => T): T;
  /** Replaces the tables with those of a snapshot. `swapKeys` must run while no view names the table of the keys. */
  install(items: Iterable<TableItem>, swapKeys: () => void): void;
  checkpoint(): Omit<Checkpoint, 'at'>;
  /** Called after a rollback. */
  forget(): void;
  close(): void;
}

/** Everything in a data.db that belongs to its digest, apart from the table `kv`. */
export function readItems(sql: DatabaseSync, { kind, publication }: LogFormat): Generator<TableItem> {
  return kind === 'wal' ? readPageItems(sql) : readTableItems(sql, publication);
}
