import { basename } from 'node:path';
import { shortenToCells } from '../../../lib/cells.ts';
import { createSecretHider } from '../../../lib/command-secrets.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { quoteWord } from '../../../lib/shell-words.ts';
import type { Context } from '../../cli/command.ts';

/** A single trial needs none of these, and must not replace the files of the whole series. */
const droppedOptions = new Set(['only', 'all', 'sample', 'junit', 'report', 'accept', 'jobs']);

/** The command line that repeats one trial. It finds replab.yaml again, so it has only `chosen` and what the user typed. */
export function formatAgain(
  { typed, fileCommand }: Context,
  command: readonly string[],
  name: 'sweep' | 'drill',
  {
    only,
    ...chosen
  }: {
    readonly only: readonly string[];
    readonly match?: readonly string[];
    readonly check?: readonly string[];
    readonly count?: readonly string[];
  },
  hide: (word: string) => string = (word) => word,
): string {
  const kept = Object.entries(typed?.options ?? {})
    .filter(([option]) => !droppedOptions.has(option))
    .map(([option, values]) => [option, values.map(hide)] as const);
  const words = Object.entries({ only, ...Object.fromEntries(kept), ...chosen }).flatMap(([option, values]) =>
    values.flatMap((value) => (value === '' ? [`--${option}`] : [`--${option}`, value])),
  );
  const program = fileCommand === undefined ? ['--', ...command.map(hide)] : [];
  return `${typed?.calledAs() ?? 'replab'} ${name} ${[...words, ...program].map(quoteWord).join(' ')}`;
}

/** A short name for a heading, such as `node app.js`. It hides secrets first, because a truncated one would not be recognized. */
export function nameProgram(command: readonly string[]): string {
  const [program = '', ...args] = command.map(createSecretHider(command));
  const isShellLine = /^(?:ba|da|z)?sh$/.test(basename(program)) && /^-\w*c$/.test(args[0] ?? '');
  const words = isShellLine
    ? args.slice(1, 2)
    : [program, ...args].map((word) => (word.startsWith('/') ? basename(word) : word));
  // A heading reaches logs and dashboards, so it omits variables, and ends before an option that may take a secret.
  const [start = ''] = words
    .join(' ')
    .replaceAll(/(?<!\S)\w+=(?:"[^"]*"|'[^']*'|\$\([^)]*\)|\S)*/g, '')
    .split(/\s-(?:[apH]|u ?\S*:|\S*(?:pass|secret|token|key|auth|user|header))/);
  return shortenToCells(escapeControls(start.replaceAll(/\s+/g, ' ').trim()), 40) || basename(program);
}
