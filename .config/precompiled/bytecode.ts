/**
 * The file with the bytecode of a process. It begins with a row for each chunk: the offset, the length and the checksum of
 * its bytecode. V8 has no checksum, and crashes on damage.
 */

// An `import` would also load the parts of these modules that Node.js otherwise loads on first use.
const { fstatSync, readSync } = process.getBuiltinModule('node:fs');
const { crc32 } = process.getBuiltinModule('node:zlib');

const rowBytes = 12;

/** Bytecode fits only the Node.js that made it. Another one finds no file under its name, and compiles the chunks itself. */
export function bytecodePath(script: string): string {
  return `${script}.${process.version}-${process.platform}-${process.arch}.bytecode`;
}

/** Reads the bytecode of one chunk from the open file. Null if it is damaged. */
export function readBytecode(file: number, index: number): Buffer<ArrayBuffer> | null {
  const row = new Uint32Array(3);
  readSync(file, row, 0, rowBytes, index * rowBytes);
  const [offset = 0, length = 0, checksum] = row;
  if (length === 0 || offset + length > fstatSync(file).size) return null;
  const bytecode = Buffer.allocUnsafeSlow(length);
  readSync(file, bytecode, 0, length, offset);
  return crc32(bytecode) === checksum ? bytecode : null;
}

/** The contents of the file. */
export function joinBytecodes(bytecodes: readonly Uint8Array[]): Buffer {
  const rows: number[] = [];
  let offset = bytecodes.length * rowBytes;
  for (const bytecode of bytecodes) {
    rows.push(offset, bytecode.length, crc32(bytecode));
    offset += bytecode.length;
  }
  return Buffer.concat([Buffer.from(Uint32Array.from(rows).buffer), ...bytecodes]);
}
