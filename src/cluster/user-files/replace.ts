/**
 * Writes the output files that a user names, such as that of `--report`. The text goes to a temporary file, which a rename then
 * puts in place. So a full disk or an interruption leaves either the old file or the whole new one.
 *
 * A slip must not cost a file: in `lab run --junit *.replab`, the shell makes the first script the file for the report. So a
 * command calls `checkOutput` before its work, and `writeOutput`, which checks again, after it.
 */
import * as fs from 'node:fs';
import { dirname, isAbsolute } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { getSystemErrorMessage } from 'node:util';
import { formatUnfinishedJunit } from '../../lib/junit.ts';
import { tryOr } from '../../lib/try-or.ts';
import { usageError, userFileError } from '../control/errors/errors.ts';
import { isOwnOutput, type OutputKind } from './own-output.ts';

/** An output replaces only an empty file, or replab's earlier output of the same kind. Throws for any other regular file. */
export function checkOutput(command: string, file: string, kind: OutputKind): void {
  requireWritable(command, file);
  const target = findTarget(command, file);
  if (target === null) return;
  const size = fs.statSync(target, { throwIfNoEntry: false })?.size ?? 0;
  if (size === 0 || isOwnOutput(target, kind)) return;
  throw usageError(
    command,
    `${file} exists, and does not look like replab's own ${kind}, so it stays as it is. Name another file, or delete this one first.`,
  );
}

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
  // A fresh checkout has no folder for reports yet.
  try {
    fs.mkdirSync(dirname(file), { recursive: true });
  } catch (error) {
    const why = getSystemErrorMessage((error as NodeJS.ErrnoException).errno!);
    throw usageError(command, `The folder ${dirname(file)} cannot be created: ${why}.`);
  }
  checkOutput(command, file, 'JUnit report');

  const target = findTarget(command, file);
  if (target === null) return;
  try {
    replaceUserFile(command, file, formatUnfinishedJunit(`replab ${command}`));
  } catch (error) {
    tryOr(() => fs.rmSync(target), null);
    throw error;
  }
}

/** Writes to a regular file, a pipe or a device. It never blocks on a pipe, so a signal can end the wait. */
export async function writeOutput(
  command: string,
  file: string,
  kind: OutputKind,
  text: string,
  signal: AbortSignal,
): Promise<void> {
  checkOutput(command, file, kind);
  if (findTarget(command, file) !== null) return replaceUserFile(command, file, text);

  // Retry while a pipe has no reader (ENXIO) or is full (EAGAIN).
  let fd: number | undefined;
  try {
    for (let rest = Buffer.from(text); fd === undefined || rest.length > 0;) {
      try {
        // It appends, because /dev/stdout may be a log file, as after `>> build.log`.
        fd ??= fs.openSync(file, fs.constants.O_WRONLY | fs.constants.O_APPEND | fs.constants.O_NONBLOCK);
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

/** Replaces a regular file in one step, whatever it holds: the caller has read or checked it. Without `mode`, it keeps its permissions. */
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
