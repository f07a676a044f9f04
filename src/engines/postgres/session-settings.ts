import type { PgConnection } from './connection.ts';

/**
 * Begins a request with a short question of replab, which must not fail because of the defaults of a role. A standby
 * refuses `serializable`. The statements of one request are one transaction, so both settings end with it.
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
  // A query whose rows a policy would filter fails then.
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

/** Reads one moment under fixed settings. They are local, so that a pooler passes none of them on to other clients. */
export async function inPgSnapshot<T>(connection: PgConnection, read: () => Promise<T>): Promise<T> {
  try {
    await connection.query(beginSnapshot);
    return await read();
  } finally {
    if (connection.isOpen) await connection.send('rollback');
  }
}

/** The column `unflushed`: a default of the server, of a role or of a database lets a commit end before it is in the WAL. */
export const unflushedColumn = `(select reset_val = 'off' from pg_settings where name = 'synchronous_commit')
  or exists (select from pg_db_role_setting, unnest(setconfig) one where one ~* '^synchronous_commit=(off|false|no|0)$') as unflushed`;
