/** Records the exit codes and the JSON of `run` and `sweep`. Each line runs in a copy of `projects/ENGINE`. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { documentsOf } from '../stored/answers.ts';
import { addValue } from './answers.ts';
import { InterfaceRecord, kindOfText } from './record.ts';
import { wordsOf } from './take-tour.ts';

const incr = 'replab incr x --as-app';
const put = 'replab put x 1 --as-app';

/** Records name these lines, so a line never changes. */
export const programLines: Readonly<Record<string, readonly string[]>> = {
  replab: [
    `run -- sh -c 'test "$SHOP_URL"'`,
    `run --nodes 2 -- sh -c 'replab cut n1:n2; replab trap lose-reply; ${put}; replab promote n2 --force; exit 42'`,
    'run --check stale-reads -- true',
    `sweep -- sh -c '${put} || ${put}'`,
    `sweep --only 1:lose-reply -- sh -c '${incr} || ${incr}'`,
    `sweep --only lose-request -- sh -c '${incr} || true'`,
    'sweep --verify false -- true',
  ],
  postgres: ['run -- sh reads.sh'],
};

interface Printed {
  readonly commandExit?: number;
  readonly runs?: readonly { readonly commit: number; readonly trap: string; readonly verdict: string }[];
}

export async function recordPrograms(
  checkout: string,
  engine: string,
  dir: string,
): Promise<InterfaceRecord> {
  const record = new InterfaceRecord();
  const cwd = join(dir, engine);
  cpSync(join(import.meta.dirname, 'projects', engine), cwd, { recursive: true });
  for (const line of programLines[engine]!) {
    const words = [join(checkout, 'bin/replab.js'), ...wordsOf(line).toSpliced(1, 0, '--json')];
    const options = { cwd, env: { XDG_STATE_HOME: dir }, input: '', reject: false };
    const { stdout, exitCode } = await execa(process.execPath, words, options);
    // The output of the program comes before the document.
    const printed = documentsOf(stdout.slice(stdout.search(/^\{/m))).at(-1) as Printed;
    addValue(record, line, '', printed);
    record.add(line, '.$?', String(exitCode));
    if (printed.commandExit !== undefined) record.add(line, '.commandExit', String(printed.commandExit));
    for (const { commit, trap, verdict } of printed.runs ?? [])
      record.add(line, `.runs[${commit},${trap}].verdict`, kindOfText(verdict));
  }
  return record;
}
