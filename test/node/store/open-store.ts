import type { DiskOptions } from '../../../src/node/store/disk.ts';
import { openDisk, type SqliteStore } from '../../../src/node/store/shard-store.ts';

/** Opens a disk with a single shard. */
export function openStore(options: Omit<DiskOptions, 'shards'>): SqliteStore {
  return openDisk({ ...options, shards: 1 })[0]!;
}
