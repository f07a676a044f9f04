/**
 * Searches and reads a dump piece by piece, because it may not fit in memory. A `DumpText` has one character for each byte. A
 * very long statement has only its start in `text`, and its range in the file in `whole`. The functions for statements here
 * cover all of it.
 */
import { lineAt } from '../../../lib/decode-file.ts';
import type { LongText } from '../../servers/drivers/long-text.ts';
import type { DumpRange, DumpStatement, DumpTarget, DumpText } from './contract.ts';

export const windowBytes = 128 * 1024;

/** The parts of a text, in their order. */
export function* listPieces(text: DumpText, from = 0, to = text.length): Generator<DumpStatement> {
  for (let at = from; at < to; at += windowBytes)
    yield { at, text: text.read(at, Math.min(to, at + windowBytes)) };
}

/** Yields the pieces of a range, and reports each to `target` as progress. */
export function* sendRange({ file, at, end }: DumpRange, target: DumpTarget): Generator<string> {
  for (const piece of listPieces(file, at, end)) {
    target.advance(piece.at);
    yield piece.text;
  }
}

/** What follows the `text` of a long statement. */
export function findRest({ text, whole }: DumpStatement, target: DumpTarget): LongText | undefined {
  if (whole === undefined) return undefined;
  const rest = { ...whole, at: whole.at + text.length };
  return { bytes: rest.end - rest.at, pieces: sendRange(rest, target) };
}

export function measureStatement({ text, whole }: DumpStatement): number {
  return whole === undefined ? text.length : whole.end - whole.at;
}

/** The whole text, also of a long statement. */
export function readStatement({ text, whole }: DumpStatement): string {
  return whole?.file.read(whole.at, whole.end) ?? text;
}

/** Changes the end of a statement. For a long one, it returns a view of the file in which the last window is replaced. */
export function editEnd<S extends DumpStatement>(statement: S, edit: (end: string) => string): S {
  const { text, whole } = statement;
  if (whole === undefined) return { ...statement, text: edit(text) };
  const cut = whole.end - windowBytes;
  const end = edit(whole.file.read(cut, whole.end));
  const read = (from: number, to: number): string =>
    whole.file.read(from, Math.min(to, cut)) + end.slice(Math.max(0, from - cut), Math.max(0, to - cut));
  const length = cut + end.length;
  return { ...statement, whole: { file: { length, read }, at: whole.at, end: length } };
}

/** Searches in windows that overlap by half, so `pattern` must match only a short text. */
export function matchesStatement({ text, whole }: DumpStatement, pattern: RegExp): boolean {
  if (whole === undefined) return pattern.test(text);
  for (let { at } = whole; at < whole.end; at += windowBytes / 2)
    if (pattern.test(whole.file.read(at, Math.min(whole.end, at + windowBytes)))) return true;
  return false;
}

/** The index of the first `wanted` from `from` on, or -1. */
export function findInDump(text: DumpText, wanted: string, from: number): number {
  for (let at = from; at < text.length; at += windowBytes) {
    const found = text.read(at, at + windowBytes + wanted.length).indexOf(wanted);
    if (found !== -1) return at + found;
  }
  return -1;
}

/** The number of the line that contains the index `at`. */
export function findDumpLine(text: DumpText, at: number): number {
  let line = 1;
  for (const piece of listPieces(text, 0, at)) line += lineAt(piece.text, Infinity) - 1;
  return line;
}

export function* listBytes(text: DumpText): Generator<Buffer> {
  for (const piece of listPieces(text)) yield Buffer.from(piece.text, 'latin1');
}

export function decodeDumpText(bytes: string): string {
  return Buffer.from(bytes, 'latin1').toString();
}
