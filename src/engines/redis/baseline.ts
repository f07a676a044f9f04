/**
 * Saves and restores the baseline of a Redis cluster: the data to which `replab reset` returns. A copy of the disk would not
 * do, because a server may have its data only in memory. So the baseline is an RDB snapshot.
 */
import { existsSync } from 'node:fs';
import { copyFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { pollUntil } from '../../cluster/os/poll.ts';
import type { RedisLine } from './connection.ts';
import { parseRedisInfo } from './info.ts';

const baselineFile = 'baseline.rdb';

/** `disk` is the server's directory, and `to` that of the baseline. */
export async function exportRedisBaseline(line: RedisLine, disk: string, to: string): Promise<void> {
  const isSaving = async (): Promise<boolean> =>
    parseRedisInfo(await line.call(['INFO', 'persistence'])).get('rdb_bgsave_in_progress') === '1';
  await pollUntil(async () => !(await isSaving()), { pauseMs: 20 });
  await line.call(['SAVE']);
  await copyFile(join(disk, 'dump.rdb'), join(to, baselineFile));
}

/** Renames the snapshot to the file that the server loads. That works for an AOF too, which may begin with an RDB. */
export async function placeRedisBaseline(disk: string, isAppendOnly: boolean): Promise<void> {
  const file = join(disk, baselineFile);
  if (existsSync(file)) await rename(file, join(disk, isAppendOnly ? 'appendonly.aof' : 'dump.rdb'));
}
