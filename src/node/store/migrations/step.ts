import type { DatabaseSync } from 'node:sqlite';

/**
 * Brings a file from the schema of one release to the next. It runs inside a transaction, and sees only that file. It
 * must give the same result on every replica, so it uses no clock and no chance. Long work yields now and then, which
 * lets the user interrupt it.
 */
export interface MigrationStep {
  readonly from: number;
  readonly to: number;
  nodeFile(sql: DatabaseSync): Iterable<void>;
  dataFile(sql: DatabaseSync): Iterable<void>;
}
