import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { atEnd } from '../../support/until.ts';

/** Sends the fields as a line, and answers with those of the program's next line. Tabs separate the fields. */
export type Ask = (...fields: readonly string[]) => Promise<string[]>;

/**
 * A client program, which starts at the first question and must end with its input. One process serves all tests of a
 * file, because Java is slow to start.
 */
export function startForeignProgram(cwd: string, program: string, ...words: readonly string[]): Ask {
  const start = () => {
    const child = execa(program, words, { cwd, reject: false, buffer: { stdout: false } });
    return { child, lines: createInterface(child.stdout)[Symbol.asyncIterator]() };
  };
  let started: ReturnType<typeof start> | undefined;
  atEnd(async () => {
    // A signal would end `go run`, but not the program that it has built.
    started?.child.stdin.end();
    await started?.child;
  });
  return async (...fields) => {
    const { child, lines } = (started ??= start());
    child.stdin.write(`${fields.join('\t')}\n`);
    const line = await lines.next();
    if (line.done) throw new Error(`${program} has ended: ${(await child).stderr}`);
    return line.value.split('\t');
  };
}

/** True if the program exists, and ends with exit 0. */
export const works = async (program: string, ...words: readonly string[]): Promise<boolean> =>
  !(await execa(program, words, { reject: false })).failed;
