import { escapeControls, hasControls } from '../../lib/controls.ts';
import { decodePgText, pgHeaderBytes, readPgInt } from './messages.ts';

const mostParameters = 20;
const mostBytes = 200;

/** The first values of a Bind, as literals for people to read. The message may be cut. */
export function readPgParameters(bind: Uint8Array, encoding: string): readonly string[] {
  const readShort = (at: number): number => (bind[at]! << 8) | bind[at + 1]!;
  const formatsAt = bind.indexOf(0, bind.indexOf(0, pgHeaderBytes) + 1) + 1;
  const formats = readShort(formatsAt);
  let at = formatsAt + 2 * formats + 4;
  const count = Math.min(readShort(at - 2), mostParameters);
  const values: string[] = [];
  while (values.length < count && at + 4 <= bind.length) {
    const length = readPgInt(bind, at);
    const bytes = bind.subarray(at + 4, at + 4 + Math.min(length, mostBytes));
    const isBinary = formats > 0 && readShort(formatsAt + 2 + (formats === 1 ? 0 : 2 * values.length)) === 1;
    values.push(
      length < 0 ? 'null' : formatParameter(bytes, isBinary, encoding) + (bytes.length < length ? '…' : ''),
    );
    at += 4 + Math.max(length, 0);
  }
  return values;
}

/** A Bind does not have the types, so a binary value that is no text appears as its bytes. */
function formatParameter(bytes: Uint8Array, isBinary: boolean, encoding: string): string {
  const text = decodePgText(bytes, encoding);
  if (isBinary && (bytes.some((byte) => byte < 32) || hasControls(text) || text.includes('\uFFFD')))
    return `0x${Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')}`;
  return `'${escapeControls(text.replaceAll(/\s/g, ' '))}'`;
}
