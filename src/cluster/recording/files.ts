import { isUtf8 } from 'node:buffer';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { decodeFile } from '../../lib/decode-file.ts';
import { inputLimits } from '../../lib/input-limits.ts';
import { isJsonDeeperThan } from '../../lib/nesting.ts';
import { paths } from '../state/state-dir.ts';
import { listJournals, type JournalFile } from '../../node/process/recording/journal.ts';
import { tryOr } from '../../lib/try-or.ts';

/** Null if the file cannot be read or is too large. A running cluster may delete an old file at any time. */
export function readBytesOrNull(path: string): Buffer | null {
  try {
    const file = statSync(path);
    return file.isFile() && file.size <= inputLimits.recording.bytes ? readFileSync(path) : null;
  } catch {
    return null;
  }
}

/** A line with invalid bytes becomes one that is no JSON, so that its reader reports it and keeps the other lines. */
export function readTextOrNull(path: string): string | null {
  const bytes = readBytesOrNull(path);
  if (bytes === null) return null;
  const whole = decodeFile(bytes, { allowNul: true });
  if ('text' in whole) return whole.text;
  const lines = bytes
    .toString('latin1')
    .split('\n')
    .map((line) => Buffer.from(line, 'latin1'));
  return lines.map((line) => (isUtf8(line) ? line.toString() : 'damaged')).join('\n');
}

/** Empty if the folder cannot be read. */
export function listNames(dir: string): readonly string[] {
  return tryOr(() => readdirSync(dir), []);
}

export function findJournals(dir: string): ReadonlyMap<string, readonly JournalFile[]> {
  return tryOr(() => listJournals(paths.recording(dir)), new Map());
}

/** The lines of a file without a torn last one: its writer may be writing it just now. */
export function readWholeLines(path: string): readonly string[] | null {
  return readTextOrNull(path)?.split('\n').slice(0, -1) ?? null;
}

/** The lines that end in these bytes. Git on Windows gives a copy CRLF, which is no part of a line. */
export function splitLines(bytes: Buffer): readonly Buffer[] {
  const lines: Buffer[] = [];
  for (let at = 0, end = bytes.indexOf('\n'); end >= 0; at = end + 1, end = bytes.indexOf('\n', at))
    lines.push(bytes.subarray(at, bytes[end - 1] === 13 ? end - 1 : end));
  return lines;
}

/** Null if the text is no JSON, or is nested more deeply than replab writes it. */
export function parseOrNull(text: string): unknown {
  if (isJsonDeeperThan(text, inputLimits.recording.depth)) return null;
  return tryOr((): unknown => JSON.parse(text), null);
}

/** A time on the axis, for the sentences about gaps. */
export function formatAxisTime(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}
