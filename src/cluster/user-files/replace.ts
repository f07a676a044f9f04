import { existsSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { usageError, userFileError } from '../control/errors/errors.ts';

/** Replaces a file that the user has named in one step, so that a full disk or an interruption leaves the old one. */
export function replaceUserFile(command: string, file: string, text: string, mode = 0o666): void {
  const target = existsSync(file) ? realpathSync(file) : file;
  // A rename would also replace a device, such as /dev/null.
  if (existsSync(target) && !statSync(target).isFile())
    throw usageError(command, `${file} is no regular file.`);
  const unfinished = `${target}.${process.pid}.tmp`;
  try {
    writeFileSync(unfinished, text, { mode });
    renameSync(unfinished, target);
  } catch (error) {
    if (existsSync(unfinished)) rmSync(unfinished);
    throw userFileError(command, file, error);
  }
}
