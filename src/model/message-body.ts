import { formatJson } from '../lib/exact-json.ts';

/** The body of a message in Maelstrom's protocol, which the user's own nodes speak. */
export type Body = Readonly<Record<string, unknown>>;

/** The codes of errors after which an operation has certainly not happened, with their meanings. */
export const definiteErrors: Readonly<Record<number, string>> = {
  1: 'no such node',
  10: 'not supported',
  11: 'temporarily unavailable',
  12: 'malformed request',
  14: 'aborted',
  20: 'no such key',
  21: 'the key exists',
  22: 'another old value',
  30: 'transaction conflict',
};

export const errorCodes = { unsupported: 10, noSuchKey: 20, wrongOldValue: 22 } as const;

/** A user's `1` is a number in a message, because nodes in typed languages expect numbers. Other texts stay texts. */
export function encodeText(text: string): string | number {
  return /^(?:0|-?[1-9]\d{0,14})$/.test(text) ? Number(text) : text;
}

export function decodeText(value: unknown): string {
  return typeof value === 'string' ? value : formatJson(value);
}
