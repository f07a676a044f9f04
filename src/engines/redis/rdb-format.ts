/**
 * Decides whether an installed Redis or Valkey can start on the data of a stopped cluster, as after `down --keep`. That depends
 * on the format number at the start of each RDB file: Redis 7.4 writes `REDIS0012`, which Redis 7.2 and Valkey cannot read.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { readFilePart } from '../../cluster/os/file-part.ts';
import type { Installation, KeptData } from '../../cluster/servers/kind.ts';
import { isOlderVersion } from '../../cluster/servers/server-choice.ts';
import { readRedisOption } from './mode.ts';

/** The RDB format that each product writes from a version on, the newest first. */
const formatsSince: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  redis: { '8.6': 13, '7.4': 12, '7.2': 11, '7.0': 10 },
  valkey: { '9.0': 80, '7.0': 11 },
};

function findFormat(product: string, version: string): number {
  return Object.entries(formatsSince[product]!).find(([since]) => !isOlderVersion(version, since))?.[1] ?? 0;
}

/** The major version does not tell the format, so this reads the headers on all disks, saved copies and the baseline. */
export function readsRedisData(
  { variant = 'redis', version }: Installation,
  { dir, options, writer }: KeptData,
): boolean {
  const persistence = readRedisOption(options, 'persistence');
  const formats = readdirSync(dir, { recursive: true, encoding: 'utf8' })
    .filter(
      (path) =>
        /\/(?:baseline\.rdb|appendonly\.aof(?:\.\d+\.base\.rdb)?)$/.test(path) ||
        (persistence === 'rdb' && path.endsWith('/dump.rdb')),
    )
    .map((path) => readFilePart(join(dir, path), 9, () => 0).bytes.toString())
    .map((header) => Number(/^(?:REDIS|VALKEY)(\d+)/.exec(header)?.[1] ?? 0));
  // `writer` is the server that ran last. It may have appended newer commands to an older snapshot.
  if (writer !== null && persistence === 'aof')
    formats.push(findFormat(writer.product, `${writer.version}.0`));

  const installedFormat = findFormat(variant, version);
  // A server in the newest entry of `formatsSince` may know later formats. If it does not, it refuses to start.
  const newest = installedFormat === Object.values(formatsSince[variant]!)[0] ? Infinity : installedFormat;
  // Both products read the formats up to 11. Those from 12 to 79 belong to Redis, and later ones to Valkey.
  return formats.every(
    (format) => format <= newest && (format <= 11 || variant === (format < 80 ? 'redis' : 'valkey')),
  );
}
