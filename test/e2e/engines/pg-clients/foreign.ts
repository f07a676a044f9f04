import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { atEnd } from '../../../support/until.ts';
import type { SendStatements } from './client.ts';

/**
 * A client in another language. One process serves all tests, because Java is slow to start. It reads the arguments of
 * `SendStatements` from a line, and prints the outcomes as a line; tabs separate them.
 */
export function startForeignClient(program: string, ...words: readonly string[]): SendStatements {
  const start = () => {
    const cwd = join(import.meta.dirname, 'fixtures');
    const child = execa(program, words, { cwd, reject: false, buffer: { stdout: false } });
    return { child, lines: createInterface(child.stdout)[Symbol.asyncIterator]() };
  };
  let started: ReturnType<typeof start> | undefined;
  atEnd(async () => {
    started?.child.kill();
    await started?.child;
  });
  return async (url, { protocol, style }, texts) => {
    const { child, lines } = (started ??= start());
    child.stdin.write(`${[url, protocol, style, ...texts].join('\t')}\n`);
    const line = await lines.next();
    if (line.done) throw new Error(`${program} has ended: ${(await child).stderr}`);
    return line.value.split('\t');
  };
}
