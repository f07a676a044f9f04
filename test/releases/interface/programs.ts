/** Records the exit codes and the JSON of commands that run a program. Each line runs in a copy of `projects/NAME`. */
import { once } from 'node:events';
import { cpSync } from 'node:fs';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { documentsOf } from '../stored/answers.ts';
import { addValue } from './answers.ts';
import { InterfaceRecord, kindOfText } from './record.ts';
import { wordsOf } from './take-tour.ts';

const incr = 'replab incr x --as-app';
const put = 'replab put x 1 --as-app';

export const doubleWrite = `sweep --only 1:lose-reply -- sh -c '${incr} || ${incr}'`;
export const staleReads = 'run -- sh reads.sh';
export const crashingDrill = `drill --only switchover --serve 'node server.mjs fragile' -- sh probe.sh`;
export const doubleWriteInBoth = 'sweep --with redis --nodes 1 --only lose-reply';

/**
 * By project. The record and the accepted results name these lines, so a line never changes. A new line is recorded with
 * the next release.
 */
export const programLines: Readonly<Record<string, readonly string[]>> = {
  replab: [
    `run -- sh -c 'test "$SHOP_URL"'`,
    `run --nodes 2 -- sh -c 'replab cut n1:n2; replab trap lose-reply; ${put}; replab promote n2 --force; exit 42'`,
    'run --check stale-reads -- true',
    `sweep -- sh -c '${put} || ${put}'`,
    doubleWrite,
    `sweep --only lose-request -- sh -c '${incr} || true'`,
    'sweep --verify false -- true',
  ],
  postgres: [staleReads],
  drill: [
    'drill --only switchover -- sh probe.sh',
    crashingDrill,
    'drill --only switchover -- false',
    'drill --only nothing -- true',
  ],
  challenge: [
    'challenge',
    'challenge one-node',
    'challenge new starter.py',
    'challenge one-node --seed 1 -- node node.mjs',
    'challenge echo --node-count 1 --time-limit 1 -- node node.mjs',
    'challenge echo --node-count 1 -- false',
    'challenge lin-kv --node-count 1 --time-limit 1 --rate 2 --seed 1 -- node node.mjs',
    'challenge nothing',
  ],
  // The second line finds the file of the first, and is refused. Its option only gives it a section of its own.
  init: ['init', 'init --quiet', 'init --example orders', 'init --example nothing'],
  'two-stores': [
    'run --with redis --nodes 1 -- sh variables.sh',
    doubleWriteInBoth,
    `drill --with redis --only redis:switchover --serve 'node server.mjs'`,
    'run --with nothing',
  ],
  playground: ['playground', 'playground lecture.html', 'playground notes.md'],
  upstream: [
    'drill --only switchover',
    'drill --upstream SHOP_URL --only stale-dns',
    'run -- true',
    'run --file none --check wrong-database -- true',
  ],
  'drill-checks': [
    `drill --only lost-writes --check lost-writes --check busy-loop --restart --serve 'node server.mjs fragile' -- sh probe.sh`,
  ],
};

/** The folders of `projects/` that make up a project, if that is not only the folder of its name. */
const projectFolders: Readonly<Record<string, readonly string[]>> = {
  upstream: ['drill', 'upstream'],
  'drill-checks': ['drill'],
};

interface Printed {
  readonly commandExit?: number;
  readonly runs?: readonly {
    readonly store?: string;
    readonly commit?: number;
    readonly trap?: string;
    readonly scenario?: string;
    readonly verdict: string;
  }[];
  readonly promise?: string | null;
}

/** Returns the folder of the copy. */
export function copyProject(project: string, dir: string): string {
  for (const source of projectFolders[project] ?? [project])
    cpSync(join(import.meta.dirname, 'projects', source), join(dir, project), { recursive: true });
  return join(dir, project);
}

/** `cwd` is the copy of a project, and its parent is the state directory. */
export async function runProgram(
  checkout: string,
  cwd: string,
  line: string,
  flags: readonly string[] = [],
  variables: Readonly<Record<string, string>> = {},
): Promise<{ readonly exitCode: number | undefined; readonly printed: Printed }> {
  const words = wordsOf(line).toSpliced(1, 0, '--json', ...flags);
  const options = { cwd, env: { ...variables, XDG_STATE_HOME: dirname(cwd) }, input: '', reject: false };
  const { stdout, exitCode } = await execa(join(checkout, 'bin/replab'), words, options);
  // The output of the program comes before the document.
  return { exitCode, printed: documentsOf(stdout.slice(stdout.search(/^\{/m))).at(-1) as Printed };
}

/** What a run has measured before it ends early depends on timing. The lines that pass record these fields. */
function emptyMeasurements(printed: Printed): unknown {
  return JSON.parse(JSON.stringify(printed), (name, value: unknown) =>
    value !== null && ['course', 'figures'].includes(name) ? {} : value,
  );
}

/** A stand-in for the user's own Redis, for `--upstream`. It answers each request as if that were an INCR. */
async function startUpstream(): Promise<Server> {
  const server = createServer((socket) => {
    socket.on('data', () => socket.write(':1\r\n'));
    socket.on('error', () => socket.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}

export async function recordPrograms(
  checkout: string,
  project: string,
  dir: string,
): Promise<InterfaceRecord> {
  const record = new InterfaceRecord();
  const cwd = copyProject(project, dir);
  await using upstream = project === 'upstream' ? await startUpstream() : null;
  const address = upstream?.address() as AddressInfo | undefined;
  const variables = address && { SHOP_URL: `redis://127.0.0.1:${address.port}` };

  for (const line of programLines[project]!) {
    const { exitCode, printed } = await runProgram(checkout, cwd, line, [], variables);
    addValue(record, line, '', exitCode === 0 ? printed : emptyMeasurements(printed));
    record.add(line, '.$?', String(exitCode));
    if (printed.commandExit !== undefined) record.add(line, '.commandExit', String(printed.commandExit));
    if (printed.promise) record.add(line, '.promise', kindOfText(printed.promise));
    for (const { store, commit, trap, scenario, verdict } of printed.runs ?? []) {
      const run = scenario ?? `${commit},${trap}`;
      record.add(
        line,
        `.runs[${store === undefined ? run : `${store},${run}`}].verdict`,
        kindOfText(verdict),
      );
    }
  }
  return record;
}
