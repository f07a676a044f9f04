import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import { splitWords } from '../../../lib/shell-words.ts';
import { clusterCommands } from '../../commands/commands.ts';
import type { CommandLine } from '../lab.ts';
import type { LabStep } from '../run/lab-run.ts';

type Words = Pick<CommandLine, 'words'>;

interface AnswerFacts {
  readonly error?: object;
  readonly moved?: readonly unknown[];
  /** `expect-exit` reports the exit code and the document of its command. */
  readonly seen?: number;
  readonly document?: AnswerFacts | null;
}

/** These options make a load reliable as a test, and teach nothing. */
const loadSafeguards = ['--min', '--settle', '--within'];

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
  return (
    clusterCommands[name]?.inLab === 'report' ||
    (['sink', 'token'].includes(name) && command.words.includes('show'))
  );
}

/** A node refused the command, or a read had to move on to another node. */
export function wasTurnedAway({ exit, document }: Pick<LabStep, 'exit' | 'document'>): boolean {
  const { seen = exit, moved } = (document ?? {}) as AnswerFacts;
  return seen === exitCodes.refused || Boolean(moved?.length);
}

/** The line as a person would type it: without `!`, `expect-exit`, `--save` and the safeguards of a load. */
export function plainCommandText(command: CommandLine): string {
  const { text, negated } = command;
  const line = negated ? text.slice(2) : text;
  const split = splitWords(line);
  if (split.type !== 'words') return line;
  const words = split.words.slice(countWrapping(split.words.map((word) => word.text)));
  const hidden = new Set(['--save', ...(nameOfCommand(command) === 'load' ? loadSafeguards : [])]);
  return words
    .filter((word, i) => !hidden.has(word.text.split('=')[0]!) && !hidden.has(words[i - 1]?.text ?? ''))
    .map(({ from, to }) => line.slice(from, to))
    .join(' ');
}

type StepOutput = Pick<LabStep, 'said' | 'brief' | 'exit' | 'document'>;

export interface PlainAnswer {
  readonly lines: readonly string[];
  /** The number of further lines, which the mark `output:` hides. */
  readonly omitted: number;
}

/**
 * The brief output of a command that has passed. `wanted` comes from the mark `output:`, and can also choose lines that
 * only the whole output has. If no line matches it, all are shown, so that a changed wording hides nothing.
 */
export function readPlainAnswer(command: Words, step: StepOutput, wanted?: readonly string[]): PlainAnswer {
  const brief = listBriefLines(step);
  const usual = hasError(step) || clusterCommands[nameOfCommand(command)]?.inLab !== 'silent' ? brief : [];
  if (wanted === undefined) return { lines: usual, omitted: 0 };
  if (wanted.length === 0) return { lines: [], omitted: usual.length };

  const countFound = (output: string): number => wanted.filter((text) => output.includes(text)).length;
  const all = countFound(step.said) > countFound(brief.join('\n')) ? listLines(step.said) : brief;
  const lines = all.filter((line) => countFound(line) > 0);
  return lines.length === 0 ? { lines: usual, omitted: 0 } : { lines, omitted: all.length - lines.length };
}

function hasError({ exit, document }: StepOutput): boolean {
  const outer = (document ?? {}) as AnswerFacts;
  // A command line that is not valid leaves no document.
  return (outer.document ?? outer).error !== undefined || (outer.seen ?? exit) === exitCodes.usage;
}

/** Each sentence of an error is on one line, so that the mark `output:` cannot choose half of it. */
function listBriefLines(step: StepOutput): readonly string[] {
  const { said, brief = said, exit, document } = step;
  if (!hasError(step)) return listLines(brief);
  const { seen = exit } = (document ?? {}) as AnswerFacts;
  const lines = listLines(simplifyError(brief));
  return seen === exitCodes.refused ? lines.with(0, `refused: ${lines[0]}`) : lines;
}

/** A screen folds long lines itself. It shows no ids of faults, so the reader knows a fault only by its command. */
function simplifyError(text: string): string {
  return text
    .replaceAll(/\n +/g, ' ')
    .replaceAll(/\bf\d+ \(([^()]+)\)/g, '`$1`')
    .replaceAll(/` (is|are) in force/g, '` $1 active');
}

function listLines(text: string): readonly string[] {
  return text.split('\n').filter((line) => line.trim() !== '');
}
