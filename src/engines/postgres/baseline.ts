/**
 * Prepares a server for the copy of its disk that becomes the baseline, to which `replab reset` returns. The result says
 * whether it is enough to `freeze` the server's processes during the copy, or whether the server must `stop` cleanly.
 */
import type { PgLine } from './connection.ts';

/**
 * The copy of a frozen server starts with crash recovery. After a checkpoint, that recovery is short, and sequences skip
 * no values. But it empties unlogged tables, each of which has a file `…_init`, so a server that has one must stop.
 */
export async function preparePgCopy(line: PgLine): Promise<'freeze' | 'stop'> {
  const unlogged = await line.query(`checkpoint;
    select from pg_database, pg_ls_dir('base/' || oid, true, false) as file where file ~ '_init$' limit 1`);
  return unlogged.length > 0 ? 'stop' : 'freeze';
}
