import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Elsewhere, Invoked } from '../../cli/command.ts';
import { exitCodes, outcomeOf, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import type { Invoke } from './lab-run.ts';
import { loadExeca } from '../../../cluster/os/load-execa.ts';

/**
 * Runs each command of a lab in a process of its own, as users do. A command that works only because of state in this
 * process then fails. `self`: the words that start replab. `last` is passed in a file, with `--from`.
 */
export function asProcesses(self: readonly string[]): Invoke {
  return async (words, where): Promise<Invoked> => {
    const [file, ...before] = self as [string, ...string[]];
    const execa = await loadExeca();
    const { stdout, stderr, exitCode, code, cause } = await execa(
      file,
      [...before, '--json', ...withLast(words, where)],
      {
        cwd: '.',
        env: {
          XDG_STATE_HOME: dirname(where.root),
          REPLAB_CLUSTER: undefined,
          REPLAB_IN_LAB: '1',
          NO_COLOR: '1',
        },
        stdin: 'ignore',
        reject: false,
      },
    );
    // An error of the system: the process has not started.
    if (code !== undefined) throw cause;
    const exit = (exitCode ?? exitCodes.internal) as ExitCode;
    return { exit, out: stdout, err: stderr, document: documentOf(words, stdout, exit) };
  };
}

function withLast(words: readonly string[], { root, last }: Elsewhere): readonly string[] {
  const isAsked = words.includes('expect') && words.some((word) => /\blast\b/.test(word));
  if (!isAsked || last === null || words.includes('--from')) return words;
  const path = join(dirname(root), 'last.json');
  writeFileSync(path, JSON.stringify(last), { mode: 0o600 });
  return [...words, '--from', path];
}

/** Commands that print a stream. Their output does not show this if it has fewer than two items. */
const streams = ['events', 'log', 'logs', 'sim'];

function documentOf(words: readonly string[], out: string, exit: ExitCode): object | null {
  const documents = out
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Readonly<Record<string, unknown>>);
  const ended = { exit, outcome: outcomeOf(exit) };
  if (words.some((word) => streams.includes(word)) && documents[0]?.['error'] === undefined)
    return { schema: 'replab.items/1', items: documents, ...ended };
  return documents[0] === undefined ? null : { ...ended, ...documents[0] };
}
