import { randomBytes } from 'node:crypto';
import { closeSync, openSync, readSync } from 'node:fs';
import { tryOr } from '../../lib/try-or.ts';

/** Random bytes from the kernel. To load node:crypto for them would take a tenth of the time of a short command. */
export function randomHex(bytes: number): string {
  return (tryOr(() => readDevice(bytes), null) ?? randomBytes(bytes)).toString('hex');
}

function readDevice(length: number): Buffer | null {
  const bytes = Buffer.alloc(length);
  const device = openSync('/dev/urandom', 'r');
  try {
    return readSync(device, bytes) === length ? bytes : null;
  } finally {
    closeSync(device);
  }
}
