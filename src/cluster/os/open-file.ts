import { closeSync, openSync } from 'node:fs';

export interface OpenFile extends Disposable {
  readonly fd: number;
}

/** `openSync` for `using`: a bare file descriptor is a number, which cannot close itself. */
export function openFile(path: string, flags: string, mode?: number): OpenFile {
  const fd = openSync(path, flags, mode);
  return { fd, [Symbol.dispose]: () => closeSync(fd) };
}
