/** The rules for every file that a user gives: its limits and its encoding. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { decodeFile, type DecodedFile, type DecodeOptions } from '../../lib/decode-file.ts';
import {
  describeDepth,
  describeSize,
  inputLimits,
  type InputLimit,
  type NestingLimit,
} from '../../lib/input-limits.ts';
import { isJsonDeeperThan } from '../../lib/nesting.ts';
import { tryOr } from '../../lib/try-or.ts';
import { describeError, explainReadError, ReplabError } from '../control/errors/errors.ts';

/** Finds a file whatever the case of its extension: `a.sql` may give `a.SQL`. Returns `path` if there is none. */
export function matchExtension(path: string): string {
  if (existsSync(path)) return path;
  const found = tryOr(() => readdirSync(dirname(path)), []).find(
    (name) => name.replace(/\.\w+$/, (extension) => extension.toLowerCase()) === basename(path),
  );
  return found === undefined ? path : join(dirname(path), found);
}

/** `source`: the path, or `Standard input`. */
export function decodeUserText(bytes: Uint8Array, source: string, options: DecodeOptions = {}): string {
  return requireText(decodeFile(bytes, options), source);
}

/** Throws `usage`, with the name `source`, for bytes that were no text. */
export function requireText(decoded: DecodedFile, source: string): string {
  if ('text' in decoded) return decoded.text;
  throw new ReplabError('usage', { message: `${source} ${decoded.wrong}.` });
}

/**
 * Reads a regular file, and throws the system's error if it cannot. A command that also takes pipes and standard input
 * uses `readText` of cluster/user-files/input.ts.
 */
export function readUserFile(path: string, limit: InputLimit, options: DecodeOptions = {}): string {
  // The type is checked before the file is opened. To open a named pipe wakes its writer, such as a secret manager that
  // serves `.env`, and the data that it writes are then lost to the user's program.
  const file = statSync(path);
  if (!file.isFile() && !file.isDirectory())
    throw new ReplabError('usage', { message: `${path} is no regular file.` });
  if (file.isFile() && file.size > limit.bytes) throw tooLarge(path, limit);
  return decodeUserText(readFileSync(path), path, options);
}

export function tooLarge(source: string, limit: InputLimit): ReplabError {
  const detail = describeSize(limit);
  // A node refuses such a value too, and a script must get the same error from both.
  if (limit === inputLimits.value) return new ReplabError('too-large', { detail });
  return new ReplabError('over-limit', { source, detail });
}

export function tooDeep(source: string, limit: NestingLimit): ReplabError {
  return new ReplabError('over-limit', { source, detail: describeDepth(limit), isNested: true });
}

/** Returns `text` unchanged, or throws `over-limit` if this JSON is nested deeper than the limit. */
export function checkJsonDepth(
  text: string,
  source: string,
  limit: NestingLimit = inputLimits.document,
): string {
  if (isJsonDeeperThan(text, limit.depth)) throw tooDeep(source, limit);
  return text;
}

/** Says in sentences why `path` cannot be read, for a message that has already named the file. */
export function explainUnreadable(error: unknown, path: string): string {
  if (!(error instanceof ReplabError)) return explainReadError(error);
  const { what, why } = describeError(error);
  const said = what.startsWith(`${path} `) ? `It${what.slice(path.length)}` : what;
  return error.code === 'usage' ? said : `${said} ${why}`;
}
