/**
 * Keeps the bytecode of a command from one run to the next. It is saved when the process ends, so it has exactly the
 * functions that have run. Node's own cache has only the top level of a file, and bytecode of all functions takes three
 * times as long to read. Without the cache, replab only starts more slowly.
 */
import type * as Vm from 'node:vm';
import { tryOr } from '../../src/lib/try-or.ts';
import type { Compile } from './loader.ts';

// An `import` would also load the parts of these modules that Node.js otherwise loads on first use.
const fs = process.getBuiltinModule('node:fs');
const { Script } = process.getBuiltinModule('node:vm');
const { crc32 } = process.getBuiltinModule('node:zlib');

/** The most files in the cache. Most have less than 1 MB. */
export const keptFiles = 64;
const suffix = '.replab-bytecode';

/** By the index of the chunk. */
type Bytecodes = Map<number, Buffer>;

/** `name` has to tell versions of the code apart, because V8 checks only the length of a script against its bytecode. */
export function openBytecodeCache(
  dir: string,
  name: string,
): { compile: Compile<Vm.Script>; save: () => void } {
  const path = `${dir}/${name}${suffix}`;
  const bytecodes: Bytecodes = tryOr(() => decode(readOwnFile(path)), new Map());
  const scripts = new Map<number, Vm.Script>();
  return {
    compile(source, options, index) {
      const cachedData = bytecodes.get(index);
      const script = new Script(source, { ...options, ...(cachedData && { cachedData }) });
      scripts.set(index, script);
      return script;
    },
    save() {
      if ([...scripts.values()].every(({ cachedDataRejected }) => cachedDataRejected === false)) return;
      // A new chunk means that the command took a new path, so the other chunks have new functions too.
      for (const [index, script] of scripts) bytecodes.set(index, script.createCachedData());
      tryOr(() => {
        replaceFile(path, encode(bytecodes));
        removeOldest(dir);
      }, undefined);
    },
  };
}

/** The index, the length and the bytecode of each chunk, and then a checksum: V8 has none, and crashes on damage. */
function encode(bytecodes: Bytecodes): Buffer {
  const body = Buffer.concat([...bytecodes].flatMap(([index, one]) => [word(index), word(one.length), one]));
  return Buffer.concat([body, word(crc32(body))]);
}

function word(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

function decode(file: Buffer): Bytecodes {
  const body = file.subarray(0, -4);
  if (file.readUInt32BE(body.length) !== crc32(body)) throw new Error('The file is damaged.');
  const bytecodes: Bytecodes = new Map();
  for (let at = 0; at < body.length;) {
    const end = at + 8 + body.readUInt32BE(at + 4);
    bytecodes.set(body.readUInt32BE(at), body.subarray(at + 8, end));
    at = end;
  }
  return bytecodes;
}

/** Other users can write among the temporary files, and their code must not run. */
function readOwnFile(path: string): Buffer {
  const file = fs.openSync(path, fs.constants.O_NOFOLLOW | fs.constants.O_NONBLOCK);
  try {
    if (fs.fstatSync(file).uid !== process.geteuid?.()) throw new Error('The file is that of another user.');
    return fs.readFileSync(file);
  } finally {
    fs.closeSync(file);
  }
}

function replaceFile(path: string, contents: Buffer): void {
  const temporary = `${path}.${process.pid}${suffix}`;
  try {
    fs.writeFileSync(temporary, contents, { flag: 'wx', mode: 0o600 });
    fs.renameSync(temporary, path);
  } finally {
    fs.rmSync(temporary, { force: true });
  }
}

function removeOldest(dir: string): void {
  const newestFirst = fs
    .readdirSync(dir)
    .filter((name) => name.endsWith(suffix))
    .map((name) => ({ path: `${dir}/${name}`, savedMs: fs.lstatSync(`${dir}/${name}`).mtimeMs }))
    .toSorted((a, b) => b.savedMs - a.savedMs);
  for (const { path } of newestFirst.slice(keptFiles)) fs.rmSync(path, { force: true });
}
