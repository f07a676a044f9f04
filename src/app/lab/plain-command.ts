import { exitCodes } from '../../cluster/control/errors/exit-codes.ts';
import { splitWords } from '../../lib/shell-words.ts';
import type { CommandName } from '../commands/commands.ts';
import type { CommandLine } from './lab.ts';
import type { LabStep } from './lab-run.ts';

type Words = Pick<CommandLine, 'words'>;

interface AnswerFacts {
  readonly error?: object;
  readonly found?: boolean;
  readonly moved?: readonly unknown[];
  /** `expect-exit` reports the exit code and the document of its command. */
  readonly seen?: number;
  readonly document?: AnswerFacts | null;
}

/** A reader runs these commands to read their output. */
const reporting = new Set<string>([
  ...(['chaos', 'check', 'conflicts', 'diff', 'events', 'faults', 'hints', 'load'] as const),
  ...(['log', 'logs', 'lost', 'pbs', 'ring', 'sim', 'sql', 'status'] as const),
] satisfies CommandName[]);
/** Their output repeats the command line or the picture. */
const silent = new Set<string>([
  ...(['up', 'down', 'reset', 'set', 'cut', 'isolate', 'partition'] as const),
  ...(['link', 'lag', 'trap', 'skew', 'limit', 'kill', 'stop', 'start', 'pause', 'resume'] as const),
] satisfies CommandName[]);

/** The number of words before the command that `expect-exit` runs. */
function countWrapping(words: readonly string[]): number {
  if (words[0] !== 'expect-exit' || !/^\d/.test(words[1] ?? '')) return 0;
  return words[2] === '--' ? 3 : 2;
}

export function nameOfCommand({ words }: Words): string {
  const own = words.slice(countWrapping(words));
  return own[own[0] === '-c' || own[0] === '--cluster' ? 2 : 0] ?? '';
}

export function isReporting(command: Words): boolean {
  const name = nameOfCommand(command);
  return reporting.has(name) || (['sink', 'token'].includes(name) && command.words.includes('show'));
}

/** A node refused the command, or a read had to move on to another node. */
export function wasTurnedAway({ exit, document }: Pick<LabStep, 'exit' | 'document'>): boolean {
  const { seen = exit, moved } = (document ?? {}) as AnswerFacts;
  return seen === exitCodes.refused || Boolean(moved?.length);
}

/** The line as a person would type it: without `!`, `expect-exit` and `--save`. */
export function plainCommandText({ text, negated }: CommandLine): string {
  const line = negated ? text.slice(2) : text;
  const split = splitWords(line);
  if (split.type !== 'words') return line;
  const words = split.words.slice(countWrapping(split.words.map((word) => word.text)));
  return words
    .filter((word, i) => !/^--save(=|$)/.test(word.text) && words[i - 1]?.text !== '--save')
    .map(({ from, to }) => line.slice(from, to))
    .join(' ');
}

/**
 * The output of a command that has passed, without the parts that only a script needs. `wanted` comes from the mark
 * `output:`. If no line matches it, all are shown, so that a changed wording hides nothing.
 */
export function plainAnswerLines(
  command: Words,
  { said, exit, document }: Pick<LabStep, 'said' | 'exit' | 'document'>,
  wanted?: readonly string[],
): readonly string[] {
  if (wanted?.length === 0) return [];
  const name = nameOfCommand(command);
  const all = said
    .replace(/^exit \d+, as expected$/m, '')
    .split('\n')
    .filter((line) => line.trim() !== '');
  const outer = (document ?? {}) as AnswerFacts;
  const { seen = exit } = outer;
  const { error, found } = outer.document ?? outer;
  // A command line that is not valid leaves no document.
  const isError = error !== undefined || seen === exitCodes.usage;
  // A value or a row can look like anything.
  const lines = !isError && (name === 'get' || name === 'sql') ? all : dropPlumbing(all);
  const chosen = lines.filter((line) => wanted?.some((text) => line.includes(text)));
  if (chosen.length > 0) return chosen;
  if (isError) return seen === exitCodes.refused ? lines.with(0, `refused: ${lines[0]}`) : lines;
  if (silent.has(name)) return [];
  if (name === 'sql') return lines.map(shortenConfirmation);
  if (name === 'get')
    return found === false
      ? lines.flatMap(shortenMissing)
      : lines.map((line, i) => (i === lines.length - 1 ? shortenSource(line) : line));
  const ended = lines.filter((line) => line.startsWith('ended '));
  const rest = lines.filter((line) => !ended.includes(line)).map(shortenConfirmation);
  return ended.length === 0 ? rest : [ended.join(', '), ...rest];
}

function shortenConfirmation(line: string): string {
  return line
    .replace(/^ok (\d+@\S+|n\d+),/, 'ok,')
    .replace(/^ok, confirmed by \d+ of \d+ replicas \(([^()]*)\)$/, 'ok, on $1');
}

function shortenSource(note: string): string {
  return note.replace(/n\d+ read from \d+ of \d+ replicas \(([^()]*)\)/, 'from $1');
}

/** The picture calls a missing value "nothing" too. */
function shortenMissing(line: string): readonly string[] {
  const note = /^.* does not exist;? ?(.*)$/.exec(line)?.[1];
  return note === undefined ? [line] : ['nothing', shortenSource(note)].filter((one) => one !== '');
}

function dropPlumbing(lines: readonly string[]): readonly string[] {
  const table = lines.findIndex((line) => /^NODE .* PORT$/.test(line));
  return lines
    .map((line, i) => (table >= 0 && i >= table ? line.replace(/ {2,}(PORT|\d+)$/, '') : line))
    .filter((line) => !/^(event \d+$|cluster address |…\/\S+\.ndjson: | *(fix|next): )/.test(line))
    .map((line) =>
      line
        .replace(/( by [\w-]+)\.[\da-f]{8}#\d+/, '$1')
        .replace(/ · event \d+/, '')
        .replace(/^(replab: | +why: |lab-\S+-[\da-f]{4}: |f\d+ {2})/, '')
        .replace(/^healed f\d+ \((.*?)\):.*/, 'ended $1'),
    );
}
