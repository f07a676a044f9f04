import { randomBytes, randomFillSync } from 'node:crypto';
import type { DirImage } from '../../cluster/servers/disks/dir-image.ts';
import { crc32c } from './crc32c.ts';

const controlFile = 'global/pg_control';
/**
 * `pg_control` begins with the identifier and its version. In these versions, it ends with a nonce, padding and a checksum.
 * Before you add one, check in pg_control.h that the nonce is still the last field, and count the padding after it.
 */
const paddingOfVersion: Readonly<Record<number, number>> = { 1300: 0, 1700: 0, 1800: 3 };
const [idBytes, nonceBytes] = [8, 32];
/** The place of the identifier in the header of a WAL segment, which has no checksum. */
const idInSegment = 24;

/**
 * replab caches the result of `initdb`. This gives a copy of it a new system identifier, and a new nonce for logins of
 * unknown roles, which no tool of PostgreSQL does. Null if the files have an unknown layout: then `initdb` must run.
 */
export function renewPgIdentity(image: DirImage): DirImage | null {
  const control = Buffer.from(image.get(controlFile)!);
  const sumAt = findChecksum(control);
  const padding = paddingOfVersion[control.readUInt32LE(idBytes)];
  if (sumAt === null || padding === undefined) return null;
  // As with `initdb`, the upper half is the time of creation.
  const id = randomBytes(idBytes);
  id.writeUInt32LE(Math.floor(Date.now() / 1000), idBytes / 2);
  const renewed = new Map(image).set(controlFile, control);
  // With this file, `stats_reset` would be as old as the cache, and each rate since then would be wrong.
  renewed.delete('pg_stat/pgstat.stat');
  for (const [name, bytes] of image) {
    if (!name.startsWith('pg_wal/') || bytes?.indexOf(control.subarray(0, idBytes)) !== idInSegment) continue;
    renewed.set(name, Buffer.from(bytes).fill(id, idInSegment, idInSegment + idBytes));
  }
  id.copy(control);
  randomFillSync(control, sumAt - padding - nonceBytes, nonceBytes);
  control.writeInt32LE(crc32c(control.subarray(0, sumAt)), sumAt);
  return renewed;
}

/** The checksum's offset depends on the version and platform. It covers all bytes before it, and only zeros follow. */
function findChecksum(control: Buffer): number | null {
  const last = control.findLastIndex((byte) => byte !== 0);
  const at = last - (last % 4);
  return crc32c(control.subarray(0, at)) === control.readInt32LE(at) ? at : null;
}
