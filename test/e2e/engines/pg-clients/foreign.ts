import { join } from 'node:path';
import { startForeignProgram } from '../foreign-program.ts';
import type { SendStatements } from './client.ts';

/** A client in another language. It reads the arguments of `SendStatements` from a line, and prints the outcomes as a line. */
export function startForeignClient(program: string, ...words: readonly string[]): SendStatements {
  const ask = startForeignProgram(join(import.meta.dirname, 'fixtures'), program, ...words);
  return (url, { protocol, style }, texts) => ask(url, protocol, style, ...texts);
}
