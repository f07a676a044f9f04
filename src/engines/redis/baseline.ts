import { existsSync } from 'node:fs';
import { copyFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { pollUntil } from '../../cluster/os/poll.ts';
import type { RedisLine } from './connection.ts';
import { parseRedisInfo } from './info.ts';

const baselineFile = 'baseline.rdb';

/** The disk of a server may lack its data, so the baseline is a snapshot. */
export async function exportRedisBaseline(line: RedisLine, disk: string, to: string): Promise<void> {
  const isSaving = async (): Promise<boolean> =>
    parseRedisInfo(await line.call(['INFO', 'persistence'])).get('rdb_bgsave_in_progress') === '1';
  await pollUntil(async () => !(await isSaving()), { pauseMs: 20 });
  await line.call(['SAVE']);
  await copyFile(join(disk, 'dump.rdb'), join(to, baselineFile));
}

/** Gives the snapshot the name that the server loads. An append-only file may begin with a snapshot. */
export async function placeRedisBaseline(disk: string, isAppendOnly: boolean): Promise<void> {
  const file = join(disk, baselineFile);
  if (existsSync(file)) await rename(file, join(disk, isAppendOnly ? 'appendonly.aof' : 'dump.rdb'));
}
