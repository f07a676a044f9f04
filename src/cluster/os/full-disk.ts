import { statfsSync } from 'node:fs';
import { tryOr } from '../../lib/try-or.ts';

/** A write that fails for lack of space may leave a little of it free. */
const fullDiskBytes = 1024 * 1024;

/** On a full disk, nodes refuse writes or crash, and their errors look like those of an injected fault. False if `dir` is gone. */
export function isOnFullDisk(dir: string): boolean {
  const disk = tryOr(() => statfsSync(dir), null);
  return disk !== null && disk.bavail * disk.bsize < fullDiskBytes;
}
