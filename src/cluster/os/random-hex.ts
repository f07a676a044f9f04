import { readSync } from 'node:fs';
import { openFile } from './open-file.ts';

/** Up to 256 random bytes from the kernel. Loading node:crypto for them would add 4 ms to each short command. */
export function randomHex(length: number): string {
  const bytes = Buffer.alloc(length);
  using device = openFile('/dev/urandom', 'r');
  readSync(device.fd, bytes);
  return bytes.toString('hex');
}
