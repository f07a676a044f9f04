import { existsSync } from 'node:fs';
import type { DatabaseSync } from 'node:sqlite';
import { corruptStore, toStoreError, foreignStore, StoreError } from './store-error.ts';
import { TableConnection } from './table-connection.ts';

/** `RLAB` in ASCII: the application id in the header of each database of replab. */
export const applicationId = 0x524c4142;
/** To raise it, add a step to `migrations/steps.ts`. */
export const schemaVersion = 7;

export interface DatabaseOptions {
  readonly file: string;
  /** Identifies the cluster. `openDatabase` refuses a file of another cluster. */
  readonly cluster: string;
  readonly timeoutMs: number;
  readonly setUp: string;
}

export interface DatabaseFile {
  readonly sql: DatabaseSync;
  /** The file has no tables: it is new, or its creation was interrupted. */
  readonly fresh: boolean;
}

/**
 * Opens `file`, or creates it. Runs `setUp` (pragmas, locks) only after it has checked that the file belongs to replab
 * and to this cluster, so that it never writes to another program's file. Throws a `StoreError` if the check fails.
 */
export function openDatabase({ file, cluster, timeoutMs, setUp }: DatabaseOptions): DatabaseFile {
  return withStoreErrors(file, () => {
    // SQLite would delete a WAL without a database file, and the commits in it.
    if (!existsSync(file) && existsSync(`${file}-wal`)) {
      throw corruptStore(file, 'it is missing, but its write-ahead log exists');
    }
    const sql = new TableConnection(file, { timeout: timeoutMs });
    try {
      const fresh = isFresh(sql, file, cluster);
      sql.exec(setUp);
      return { sql, fresh };
    } catch (error) {
      sql.close();
      throw error;
    }
  });
}

/** Creates the tables and marks the file as a database of this cluster. Call it inside a transaction. */
export function createSchema(sql: DatabaseSync, schema: string, cluster: string): void {
  sql.exec(schema);
  sql.exec('create table replab_owner (cluster text not null)');
  sql.prepare('insert into replab_owner values (?)').run(cluster);
  sql.exec(`pragma application_id = ${applicationId}; pragma user_version = ${schemaVersion}`);
}

/** Runs `work`. An error of SQLite or of the file system becomes a `StoreError` about `file`. */
export function withStoreErrors<T>(file: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw toStoreError(error, file);
  }
}

/** Whether the database has any tables, of any program. */
export function hasSchema(sql: DatabaseSync): boolean {
  return sql.prepare('select 1 from sqlite_schema').get() !== undefined;
}

function isFresh(sql: DatabaseSync, file: string, cluster: string): boolean {
  if (!hasSchema(sql)) return true;
  const id = readHeaderField(sql, 'application_id');
  const version = readHeaderField(sql, 'user_version');
  if (id !== applicationId) throw foreignStore(file, 'is a database of another program');
  if (version !== schemaVersion) throw otherSchema(file, version);
  const owner = sql.prepare('select cluster from replab_owner').get() as
    | { readonly cluster: string }
    | undefined;
  if (owner?.cluster !== cluster) throw foreignStore(file, 'belongs to another cluster');
  return false;
}

export function otherSchema(file: string, version: number): StoreError {
  const says = `${file} has schema ${version}, and this replab has schema ${schemaVersion}.`;
  return new StoreError(version > schemaVersion ? 'newer-schema' : 'older-schema', says);
}

export function readHeaderField(sql: DatabaseSync, field: 'application_id' | 'user_version'): number {
  return (sql.prepare(`pragma ${field}`).get() as Record<typeof field, number>)[field];
}
