import { closeSync, openSync, readSync } from 'node:fs';

/** Up to 256 random bytes from the kernel. Loading node:crypto for them would add 4 ms to each short command. */
export function randomHex(length: number): string {
  const bytes = Buffer.alloc(length);
  const device = openSync('/dev/urandom', 'r');
  try {
    readSync(device, bytes);
  } finally {
    closeSync(device);
  }
  return bytes.toString('hex');
}
