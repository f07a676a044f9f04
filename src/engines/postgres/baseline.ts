import type { PgLine } from './connection.ts';

/**
 * After a checkpoint, a copy starts at once, and its sequences go on without a gap. A recovery empties unlogged tables,
 * each of which has a file `_init`.
 */
export async function preparePgCopy(line: PgLine): Promise<'freeze' | 'stop'> {
  const unlogged = await line.query(`checkpoint;
    select from pg_database, pg_ls_dir('base/' || oid, true, false) as file where file ~ '_init$' limit 1`);
  return unlogged.length > 0 ? 'stop' : 'freeze';
}
