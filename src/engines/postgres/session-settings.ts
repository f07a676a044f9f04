import type { PgConnection } from './connection.ts';

/**
 * A prefix for replab's own short queries, which must not fail because of a role's defaults: its `statement_timeout`,
 * or the isolation level `serializable`, which a standby refuses. The statements of one request are one transaction,
 * so both settings end with the request.
 */
export const withoutRoleLimits =
  'set local statement_timeout = 0; set transaction isolation level read committed;';

/** Every setting that changes how the server prints a value or a definition, or whether a long read ends. */
const pinned = {
  statement_timeout: '0',
  lock_timeout: '0',
  idle_in_transaction_session_timeout: '0',
  search_path: 'pg_catalog',
  client_encoding: 'UTF8',
  timezone: 'UTC',
  datestyle: 'ISO, YMD',
  intervalstyle: 'postgres',
  extra_float_digits: '3',
  bytea_output: 'hex',
  lc_monetary: 'C',
  quote_all_identifiers: 'off',
  standard_conforming_strings: 'on',
  // A query then fails if a policy would hide rows from it.
  row_security: 'off',
  // Compiling a query of the catalog would take longer than running it.
  jit: 'off',
  // A scan would join another one in the middle of a large table. Rows in different orders take longer to compare.
  synchronize_seqscans: 'off',
  // Parallel workers would mix the rows too.
  max_parallel_workers_per_gather: '0',
};

const beginSnapshot = [
  'begin isolation level repeatable read read only',
  ...Object.entries(pinned).map(([name, value]) => `set local ${name} = '${value}'`),
  "select set_config('transaction_timeout', '0', true) where current_setting('transaction_timeout', true) is not null",
].join(';');

/**
 * Runs `read` in one read-only snapshot, under the `pinned` settings. These are local to the transaction, so that a
 * pooler passes none of them on to other clients.
 */
export async function inPgSnapshot<T>(connection: PgConnection, read: () => Promise<T>): Promise<T> {
  try {
    await connection.query(beginSnapshot);
    return await read();
  } finally {
    if (connection.isOpen) await connection.send('rollback');
  }
}

/**
 * The column `unflushed`: true if the server, a role or a database has the default `synchronous_commit = off`. A kill
 * can then lose acknowledged commits.
 */
export const unflushedColumn = `(select reset_val = 'off' from pg_settings where name = 'synchronous_commit')
  or exists (select from pg_db_role_setting, unnest(setconfig) one where one ~* '^synchronous_commit=(off|false|no|0)$') as unflushed`;
