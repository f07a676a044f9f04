/** Reads a recording's files without throwing: a running cluster may be changing them, and a copy may be damaged. */
import { isUtf8 } from 'node:buffer';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { decodeFile } from '../../lib/decode-file.ts';
import { inputLimits } from '../../lib/input-limits.ts';
import { isJsonDeeperThan } from '../../lib/nesting.ts';
import { paths } from '../state/state-dir.ts';
import { listJournals, type JournalFile } from '../../node/process/recording/journal.ts';
import { tryOr } from '../../lib/try-or.ts';

/** Null if the file cannot be read or is too large. */
export function readBytesOrNull(path: string): Buffer | null {
  try {
    const file = statSync(path);
    return file.isFile() && file.size <= inputLimits.recording.bytes ? readFileSync(path) : null;
  } catch {
    return null;
  }
}

/** A line with invalid UTF-8 becomes the word `damaged`, which is not JSON. So the caller loses only this line. */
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

/** A journal is a series of numbered files, such as `n1.1.ndjson` and `n1.2.ndjson`. The map's key is its name: `n1`. */
export function findJournals(dir: string): ReadonlyMap<string, readonly JournalFile[]> {
  return tryOr(() => listJournals(paths.recording(dir)), new Map());
}

/** The lines of a file without a torn last one: its writer may be writing it just now. */
export function readWholeLines(path: string): readonly string[] | null {
  return readTextOrNull(path)?.split('\n').slice(0, -1) ?? null;
}

/** The complete lines, without their line ends. Git on Windows may have changed those of a copy to CRLF. */
export function splitLines(bytes: Buffer): readonly Buffer[] {
  const lines: Buffer[] = [];
  let start = 0;
  for (let end = bytes.indexOf('\n'); end >= 0; end = bytes.indexOf('\n', start)) {
    const hasCarriageReturn = bytes[end - 1] === 13;
    lines.push(bytes.subarray(start, hasCarriageReturn ? end - 1 : end));
    start = end + 1;
  }
  return lines;
}

/** Null if the text is no JSON, or is nested more deeply than replab writes it. */
export function parseOrNull(text: string): unknown {
  if (isJsonDeeperThan(text, inputLimits.recording.depth)) return null;
  return tryOr((): unknown => JSON.parse(text), null);
}

/** Formats the ms since the recording's origin: `1.50 s`. */
export function formatRecordingTime(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}
