import { readLatin1 } from '../latin1.ts';
import { readUtf8, writeUtf8 } from '../utf8.ts';

/** The type and the length, with which each message begins. */
export const pgHeaderBytes = 5;

export function readPgInt(bytes: Uint8Array, at: number): number {
  return (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;
}

/** The name or tag at `from`, with one character for each byte. */
export function readPgName(message: Uint8Array, from = pgHeaderBytes): string {
  let name = '';
  const end = Math.min(message.length, from + 1024);
  for (let at = from; at < end && message[at] !== 0; at += 1) name += String.fromCharCode(message[at]!);
  return name;
}

/** The bytes from `from` to the next zero. */
export function slicePgText(message: Uint8Array, from: number): Uint8Array {
  const end = message.indexOf(0, from);
  return message.subarray(from, end === -1 ? message.length : end);
}

/** For people to read. `encoding` is a value of `client_encoding`. */
export function decodePgText(bytes: Uint8Array, encoding = 'UTF8'): string {
  return encoding === 'LATIN1' ? readLatin1(bytes) : readUtf8(bytes);
}

/** A string gets its closing zero, and a number stands for that many zeros. */
export function buildPgMessage(
  type: string,
  ...fields: readonly (string | number | Uint8Array)[]
): Uint8Array {
  const parts = fields.map((field) => {
    if (typeof field === 'string') return writeUtf8(`${field}\0`);
    return typeof field === 'number' ? new Uint8Array(field) : field;
  });
  const length = parts.reduce((sum, part) => sum + part.length, 4);
  const message = new Uint8Array(1 + length);
  message.set([type.charCodeAt(0), length >>> 24, length >>> 16, length >>> 8, length]);
  let at = pgHeaderBytes;
  for (const part of parts) {
    message.set(part, at);
    at += part.length;
  }
  return message;
}

/** The values of a DataRow in text format. */
export function readPgDataRow(message: Uint8Array, encoding: string): (string | null)[] {
  const values: (string | null)[] = [];
  for (let at = pgHeaderBytes + 2; at + 4 <= message.length;) {
    const length = readPgInt(message, at);
    values.push(length < 0 ? null : decodePgText(message.subarray(at + 4, at + 4 + length), encoding));
    at += 4 + Math.max(length, 0);
  }
  return values;
}

/** A field of an error or a notice, such as `C` for the SQLSTATE. */
export function readPgField(message: Uint8Array, code: string): string | null {
  const at = findField(message, code);
  return at === null ? null : decodePgText(slicePgText(message, at));
}

/** The error comes from a cancel request, or from `statement_timeout`. */
export function isPgCancel(error: Uint8Array): boolean {
  return readPgField(error, 'C') === '57014';
}

/** Moves the position that an error or a notice names in the text of the query. */
export function shiftPgPosition(message: Uint8Array, characters: number): Uint8Array {
  const at = findField(message, 'P');
  if (at === null) return message;
  const position = readPgName(message, at);
  return buildPgMessage(
    String.fromCharCode(message[0]!),
    message.subarray(pgHeaderBytes, at),
    String(Number(position) + characters),
    message.subarray(at + position.length + 1),
  );
}

function findField(message: Uint8Array, code: string): number | null {
  for (let at = pgHeaderBytes; at > 0 && at < message.length; at = message.indexOf(0, at) + 1)
    if (message[at] === code.charCodeAt(0)) return at + 1;
  return null;
}
