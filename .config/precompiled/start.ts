/** The entry of a precompiled process: it loads its chunks, each with its bytecode if there is some. */
import { tryOr } from '../../src/lib/try-or.ts';
import { createLoader } from '../chunks/loader.ts';
import { installStackHook } from '../stack-hook.ts';
import { bytecodePath, readBytecode } from './bytecode.ts';

// The build fills these in: the name of the file with the chunks, and the first chunk.
declare const CHUNKS: string;
declare const MAIN: number;

const { openSync } = process.getBuiltinModule('node:fs');
const { Script } = process.getBuiltinModule('node:vm');

installStackHook();

const file = tryOr(() => openSync(bytecodePath(`${import.meta.dirname}/${CHUNKS}`), 'r'), null);

createLoader((source, options, index) => {
  const cachedData = file === null ? null : readBytecode(file, index);
  const script = new Script(source, { ...options, ...(cachedData && { cachedData }) });
  // This frees the memory at once, so that the next chunk can use it.
  cachedData?.buffer.transfer(0);
  return script;
})(MAIN);
