/** Reads a `DumpText` piece by piece. */
import { lineAt } from '../../../lib/decode-file.ts';
import type { DumpStatement, DumpText } from './contract.ts';

export const windowBytes = 128 * 1024;

/** The parts of a text, in their order. */
export function* listPieces(text: DumpText, from = 0, to = text.length): Generator<DumpStatement> {
  for (let at = from; at < to; at += windowBytes)
    yield { at, text: text.read(at, Math.min(to, at + windowBytes)) };
}

/** The index of the first `wanted` from `from` on, or -1. */
export function findInDump(text: DumpText, wanted: string, from: number): number {
  for (let at = from; at < text.length; at += windowBytes) {
    const found = text.read(at, at + windowBytes + wanted.length).indexOf(wanted);
    if (found !== -1) return at + found;
  }
  return -1;
}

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
