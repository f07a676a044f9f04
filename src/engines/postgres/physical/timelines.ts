/**
 * Reads and writes the timeline history files in pg_wal. replab calls a timeline a *branch*, and names it `TIMELINE@SYSTEM_ID`.
 * If `00000002.history` has the line `1  0/3000`, then `2@…` has the ancestor `1@…`, from which it forked at offset 0x3000.
 */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { LogPoint } from '../../../replication/log/log-point.ts';
import type { PgConnection } from '../connection.ts';
import { locatePgFiles, writePgFile } from '../data-dir.ts';
import { namePgBranch, parseLsn, readPgFacts, readTimeline } from '../wal-point.ts';

function nameHistoryFile(timeline: number): string {
  return `${timeline.toString(16).toUpperCase().padStart(8, '0')}.history`;
}

/** The earlier timelines of a branch, each with the offset at which the next one forked. */
export async function readPgAncestors(
  connection: PgConnection,
  branch: string,
): Promise<readonly LogPoint[]> {
  const { system, mayReadFiles } = await readPgFacts(connection);
  const timeline = readTimeline(branch);
  if (timeline === 1 || !mayReadFiles) return [];
  const { results } = await connection.send(`select pg_read_file('pg_wal/${nameHistoryFile(timeline)}')`);
  const history = results[0]?.rows[0]?.[0] ?? '';
  return [...history.matchAll(/^(\d+)\t(\S+)/gm)].map(([, parent, lsn]) => ({
    branch: namePgBranch(system, Number(parent)),
    offset: parseLsn(lsn!),
  }));
}

/**
 * Keeps a promotion from reusing the timeline of one of the `taken` branches. PostgreSQL takes the first number that
 * has no history file, so two standbys that know nothing of each other would take the same one. A history file without
 * entries reserves its number. The file must stay afterwards, because standbys fetch all files up to the newest.
 */
export function reserveTimelines(dir: string, taken: readonly string[]): void {
  for (let timeline = Math.max(0, ...taken.map(readTimeline)); timeline > 1; timeline -= 1) {
    const file = join(locatePgFiles(dir).data, 'pg_wal', nameHistoryFile(timeline));
    if (!existsSync(file)) writePgFile(dir, file, '# Another node has used this timeline.\n');
  }
}

/**
 * Deletes the history files of timelines that are newer than all WAL of a standby. The standby would refuse to start
 * if such a timeline forked before the end of its log. It fetches the files again when it connects.
 */
export function forgetUnusedTimelines(dir: string): void {
  const wal = join(locatePgFiles(dir).data, 'pg_wal');
  const names = readdirSync(wal);
  // The names of segments and of history files both begin with the 8 digits of their timeline.
  const segments = names.filter((name) => /^[\dA-F]{24}$/.test(name));
  const newest = segments.toSorted().at(-1)?.slice(0, 8);
  if (newest === undefined) return;
  for (const name of names)
    if (name.endsWith('.history') && name.slice(0, 8) > newest) rmSync(join(wal, name));
}
