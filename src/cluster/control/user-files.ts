/** The rules for every file that a user gives: its limits and its encoding. */
import { closeSync, constants, fstatSync, openSync, readFileSync } from 'node:fs';
import { decodeFile, type DecodeOptions } from '../../lib/decode-file.ts';
import { formatLimit, inputLimits, type InputLimit } from '../../lib/input-limits.ts';
import { ReplabError } from './errors.ts';

/** `source`: the path, or `Standard input`. */
export function decodeUserText(bytes: Uint8Array, source: string, options: DecodeOptions = {}): string {
  const decoded = decodeFile(bytes, options);
  if ('text' in decoded) return decoded.text;
  throw new ReplabError('usage', { message: `${source} ${decoded.wrong}.` });
}

/**
 * Reads a regular file, and throws the system's error if it cannot. A command that also takes pipes and standard input
 * uses `readText` of app/commands/input.ts.
 */
export function readUserFile(path: string, limit: InputLimit, options: DecodeOptions = {}): string {
  // Without O_NONBLOCK, opening a pipe waits for its writer.
  const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const file = fstatSync(fd);
    if (!file.isFile() && !file.isDirectory())
      throw new ReplabError('usage', { message: `${path} is a pipe or a device. Give a regular file.` });
    if (file.isFile() && file.size > limit.bytes) throw tooLarge(path, limit);
    return decodeUserText(readFileSync(fd), path, options);
  } finally {
    closeSync(fd);
  }
}

export function tooLarge(source: string, limit: InputLimit): ReplabError {
  const detail = `${limit.what} has at most ${formatLimit(limit.bytes)}`;
  // A node refuses such a value too, and a script must get the same error from both.
  if (limit === inputLimits.value) return new ReplabError('too-large', { detail });
  return new ReplabError('usage', { message: `${source} is too large. ${detail}.` });
}
