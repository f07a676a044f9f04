/**
 * Writes the output files that a user names, such as that of `--report`. The text goes to a temporary file, which a rename then
 * puts in place. So a full disk or an interruption leaves either the old file or the whole new one.
 */
import * as fs from 'node:fs';
import { dirname, isAbsolute } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { formatUnfinishedJunit } from '../../lib/junit.ts';
import { tryOr } from '../../lib/try-or.ts';
import { usageError, userFileError } from '../control/errors/errors.ts';

/** Throws if the file cannot be written, so that a command can fail before its work. It does not touch the file. */
export function requireWritable(command: string, file: string): void {
  if (tryOr(() => fs.statSync(file).isDirectory(), file.endsWith('/')))
    throw usageError(command, `${file} is a folder. Name a file.`);
  const isWritable = tryOr(() => fs.accessSync(file, fs.constants.W_OK), false) !== false;
  if (isWritable) return;

  const target = findTarget(command, file);
  // Otherwise the folder must be writable. With the final slash, the check also fails if that "folder" is a file.
  explainFailure(command, file, () =>
    fs.accessSync(target === null ? file : `${dirname(target)}/`, fs.constants.W_OK),
  );
}

/** Writes an "unfinished" JUnit report. If this run is killed, a CI server would otherwise show the report of an earlier one. */
export function beginJunitFile(command: string, file: string): void {
  // A fresh checkout has no folder for reports yet. If it cannot be made, the next line says why.
  tryOr(() => fs.mkdirSync(dirname(file), { recursive: true }), undefined);
  requireWritable(command, file);
  const target = findTarget(command, file);
  if (target === null) return;
  try {
    replaceUserFile(command, file, formatUnfinishedJunit(`replab ${command}`));
  } catch (error) {
    tryOr(() => fs.rmSync(target), null);
    throw error;
  }
}

/** Like `replaceUserFile`, but also takes a pipe or a device. It never blocks on one, so a signal can end the wait. */
export async function writeUserFile(
  command: string,
  file: string,
  text: string,
  signal: AbortSignal,
): Promise<void> {
  if (findTarget(command, file) !== null) return replaceUserFile(command, file, text);

  // Retry while a pipe has no reader (ENXIO) or is full (EAGAIN).
  let fd: number | undefined;
  try {
    for (let rest = Buffer.from(text); fd === undefined || rest.length > 0;) {
      try {
        fd ??= fs.openSync(file, fs.constants.O_WRONLY | fs.constants.O_TRUNC | fs.constants.O_NONBLOCK);
        rest = rest.subarray(fs.writeSync(fd, rest));
      } catch (error) {
        const lacksReader = hasCode(error, 'ENXIO') && fs.statSync(file).isFIFO();
        if (!lacksReader && !hasCode(error, 'EAGAIN')) throw userFileError(command, file, error);
        signal.throwIfAborted();
        await sleep(5);
      }
    }
  } finally {
    if (fd !== undefined) fs.closeSync(fd);
  }
}

/** Replaces a regular file in one step. Without `mode`, it keeps its permissions. */
export function replaceUserFile(command: string, file: string, text: string, mode?: number): void {
  const target = findTarget(command, file);
  if (target === null) throw usageError(command, `${file} is no regular file.`);
  const draft = `${dirname(target)}/.replab-${crypto.randomUUID()}.tmp`;
  const old = fs.statSync(target, { throwIfNoEntry: false });
  try {
    fs.writeFileSync(draft, text, { mode: mode ?? old?.mode, flag: 'wx' });
    if (old !== undefined) {
      tryOr(() => fs.chmodSync(draft, mode ?? old.mode), null);
      tryOr(() => fs.chownSync(draft, old.uid, old.gid), null);
    }
    fs.renameSync(draft, target);
  } catch (error) {
    tryOr(() => fs.rmSync(draft), null);
    // An existing file may be writable although no rename can replace it.
    if (old === undefined || !hasCode(error, 'EACCES', 'EPERM', 'EROFS', 'EBUSY'))
      throw userFileError(command, file, error);
    explainFailure(command, file, () => overwrite(target, text));
  }
}

/**
 * Writes in place, for a file that is a mount point or lies in a read-only folder. It truncates only after the write.
 * So the file keeps its disk space meanwhile, and the old text can be put back even on a full disk.
 */
function overwrite(file: string, text: string): void {
  const old = fs.readFileSync(file);
  try {
    fs.writeFileSync(file, text, { flag: 'r+' });
    fs.truncateSync(file, Buffer.byteLength(text));
  } catch (error) {
    fs.truncateSync(file, old.length);
    fs.writeFileSync(file, old, { flag: 'r+' });
    throw error;
  }
}

/** Follows symbolic links, also to a missing file. Null for a pipe, a device, or a descriptor such as /dev/stdout. */
function findTarget(command: string, file: string): string | null {
  const found = explainFailure(command, file, () => fs.statSync(file, { throwIfNoEntry: false }));
  if (found?.isFile() === false || /^\/(?:dev|proc\/\w+)\/fd\//.test(file)) return null;
  const link = tryOr(() => fs.readlinkSync(file), null);
  return link === null ? file : findTarget(command, isAbsolute(link) ? link : `${dirname(file)}/${link}`);
}

function explainFailure<T>(command: string, file: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw userFileError(command, file, error);
  }
}

function hasCode(error: unknown, ...codes: readonly string[]): boolean {
  return codes.includes((error as NodeJS.ErrnoException).code ?? '');
}
