import { quoteParameter } from '../wording.ts';
import { decodePgText, pgHeaderBytes, readPgInt } from './messages.ts';

/** The values of a Bind. The message may be cut, and then a value may have fewer bytes than its `length`. */
export function* splitPgBind(
  bind: Uint8Array,
): Generator<{ readonly bytes: Uint8Array; readonly length: number; readonly isBinary: boolean } | null> {
  const readShort = (at: number): number => (bind[at]! << 8) | bind[at + 1]!;
  const formatsAt = bind.indexOf(0, bind.indexOf(0, pgHeaderBytes) + 1) + 1;
  const formats = readShort(formatsAt);
  let at = formatsAt + 2 * formats + 4;
  for (let i = 0, count = readShort(at - 2); i < count && at + 4 <= bind.length; i += 1) {
    const length = readPgInt(bind, at);
    const isBinary = formats > 0 && readShort(formatsAt + 2 + (formats === 1 ? 0 : 2 * i)) === 1;
    yield length < 0 ? null : { bytes: bind.subarray(at + 4, at + 4 + length), length, isBinary };
    at += 4 + Math.max(length, 0);
  }
}

/** The first values of a Bind, as literals for people to read. */
export function readPgParameters(
  bind: Uint8Array,
  encoding: string,
  maxParameters = 20,
  maxBytes = 200,
): readonly string[] {
  return [...splitPgBind(bind)].slice(0, maxParameters).map((value) => {
    if (value === null) return 'null';
    const bytes = value.bytes.subarray(0, maxBytes);
    return formatParameter(bytes, value.isBinary, encoding) + (bytes.length < value.length ? '…' : '');
  });
}

/** A Bind does not have the types, so a binary value that is no text appears as its bytes. */
function formatParameter(bytes: Uint8Array, isBinary: boolean, encoding: string): string {
  // Drivers send a small integer in two bytes, and no other common type has that size.
  if (isBinary && bytes.length === 2 && bytes[0]! < 32) return String((bytes[0]! << 8) | bytes[1]!);
  return quoteParameter(bytes, decodePgText(bytes, encoding), isBinary);
}
