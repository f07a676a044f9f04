/**
 * Reads the parameters of a Bind message of PostgreSQL, and formats them as literals for reports: the text `Ann` as
 * `'Ann'`, and the binary integer `00 00 00 07` as `7`. After its header, a Bind has these fields:
 *
 *     portal\0 | statement\0 | u16 count | u16 format of each (1: binary) | u16 count | i32 length (-1: NULL) and bytes of each
 */
import { quoteParameter } from '../wording.ts';
import { decodePgText, pgHeaderBytes, readPgInt } from './messages.ts';

/** The proxy may have kept only the start of the message. Then a value may have fewer bytes than its `length`. */
export function* splitPgBind(
  bind: Uint8Array,
): Generator<{ readonly bytes: Uint8Array; readonly length: number; readonly isBinary: boolean } | null> {
  const readShort = (at: number): number => (bind[at]! << 8) | bind[at + 1]!;
  const formatsAt = bind.indexOf(0, bind.indexOf(0, pgHeaderBytes) + 1) + 1;
  const formatCount = readShort(formatsAt);
  let at = formatsAt + 2 * formatCount + 4;
  for (let i = 0, count = readShort(at - 2); i < count && at + 4 <= bind.length; i += 1) {
    const length = readPgInt(bind, at);
    // No format means text for all values, and a single format applies to all.
    const isBinary = formatCount > 0 && readShort(formatsAt + 2 + (formatCount === 1 ? 0 : 2 * i)) === 1;
    yield length < 0 ? null : { bytes: bind.subarray(at + 4, at + 4 + length), length, isBinary };
    at += 4 + Math.max(length, 0);
  }
}

/** The sizes in bytes of smallint, integer and bigint, by their OIDs. */
const integerSizes: Readonly<Record<number, number>> = { 21: 2, 23: 4, 20: 8 };

/** The first values of a Bind. `types` has the OID of each parameter's type, if it is known. */
export function readPgParameters(
  bind: Uint8Array,
  encoding: string,
  types: readonly number[] = [],
  maxParameters = 20,
  maxBytes = 200,
): readonly string[] {
  return [...splitPgBind(bind)].slice(0, maxParameters).map((value, at) => {
    if (value === null) return 'null';
    if (value.isBinary && value.bytes.length === integerSizes[types[at] ?? 0])
      return formatInteger(value.bytes);
    const bytes = value.bytes.subarray(0, maxBytes);
    return formatParameter(bytes, value.isBinary, encoding) + (bytes.length < value.length ? '…' : '');
  });
}

function formatInteger(bigEndian: Uint8Array): string {
  const unsigned = bigEndian.reduce((sum, byte) => sum * 256n + BigInt(byte), 0n);
  return String(BigInt.asIntN(8 * bigEndian.length, unsigned));
}

/** Without a known type, a binary value that is no text appears as its bytes. */
function formatParameter(bytes: Uint8Array, isBinary: boolean, encoding: string): string {
  // Drivers send a small integer in two bytes, and no other common type has that size.
  if (isBinary && bytes.length === 2 && bytes[0]! < 32) return String((bytes[0]! << 8) | bytes[1]!);
  return quoteParameter(bytes, decodePgText(bytes, encoding), isBinary);
}
