/** The file with the bytecode of a script. It begins with a checksum: V8 has none, and crashes on damage. */

// An `import` would also load the parts of these modules that Node.js otherwise loads on first use.
const { existsSync, readFileSync } = process.getBuiltinModule('node:fs');
const { crc32 } = process.getBuiltinModule('node:zlib');

/** Bytecode fits only the Node.js that made it. Another one finds no file under its name, and compiles the script itself. */
export function bytecodePath(script: string): string {
  return `${script}.${process.version}-${process.platform}-${process.arch}.bytecode`;
}

/** Null if the file is missing or damaged. */
export function readBytecode(script: string): Buffer | null {
  const path = bytecodePath(script);
  if (!existsSync(path)) return null;
  const file = readFileSync(path);
  const bytecode = file.subarray(8);
  return bytecode.length > 0 && file.readUInt32BE() === crc32(bytecode) ? bytecode : null;
}

/** The contents of the file. */
export function withChecksum(bytecode: Uint8Array): Buffer {
  // V8 would copy bytecode that does not begin at a multiple of eight.
  const head = Buffer.alloc(8);
  head.writeUInt32BE(crc32(bytecode));
  return Buffer.concat([head, bytecode]);
}
