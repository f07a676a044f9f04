import type { DatabaseSync } from 'node:sqlite';

/**
 * Brings a file from the schema of one release to the next. It runs inside a transaction, and must not read other files,
 * which may be in either schema. It must give the same result on every replica, so it uses no clock and no random numbers.
 * Long work yields now and then, which lets the user interrupt it.
 *
 * Under a wal log, `kv` and the users' tables exist only as page images, in data.db and in its log. The SQL of a step does
 * not reach them, so a plain step cannot change the definition of `kv`.
 */
export interface MigrationStep {
  readonly from: number;
  readonly to: number;
  nodeFile(sql: DatabaseSync): Iterable<void>;
  dataFile(sql: DatabaseSync): Iterable<void>;
}
