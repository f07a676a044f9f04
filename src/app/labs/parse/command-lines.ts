import { commandLimits } from '../../../lib/input-limits.ts';
import { joinLines } from '../../cli/join-lines.ts';
import { readCommandLine, type LineMistake, type TypedCommand } from '../../cli/read-line.ts';
import { readSleep } from '../../cli/sleep.ts';
import type { CommandLine, MarkFlaw } from '../lab.ts';
import type { MistakeList } from './mistake.ts';
import { findMarkFlaw, readComments } from './step-marks.ts';
import { respellNames } from '../../commands/respell-names.ts';

/** Lines that the author of a shell script writes out of habit, and what a lab has instead. */
const shellHabits: readonly (readonly [line: RegExp, advice: string])[] = [
  [/^\s*set -[euxo]+(\s|$)/, 'It stops at the first command that fails, so leave this line out.'],
  [/^\s*(export|unset) REPLAB_CLUSTER\b/, 'It has a cluster of its own, so leave this line out.'],
];

interface Comment {
  readonly line: number;
  /** Without its `#`. */
  readonly text: string;
}

/**
 * Reads the command lines of a block. The syntax is that of sh: `#` comments, quotes over several lines, and a
 * backslash at the end of a line that continues. `first` is the number of the block's first line in the file.
 * Only the goal of a task has the mark `miss:`. A line with a mistake is left out.
 */
export function readCommandLines(
  mistakes: MistakeList,
  first: number,
  text: string,
  onFlaw?: (flaw: MarkFlaw) => void,
  isGoal = false,
): readonly CommandLine[] {
  const commands: CommandLine[] = [];
  /** The comment lines directly above the next command. */
  let above: Comment[] = [];
  const checkMarks = (comments: readonly Comment[], hasCommand: boolean): void => {
    for (const comment of comments) {
      const why = findMarkFlaw(comment.text, hasCommand, isGoal);
      if (why !== null) onFlaw?.({ line: comment.line, why });
    }
  };

  for (const joined of joinLines(text)) {
    const line = first + joined.first - 1;
    if (joined.last - joined.first >= commandLimits.lines) {
      mistakes.add(line, `A command has at most ${commandLimits.lines} lines. Is a quote not closed?`);
      break;
    }

    const read = readLabLine(joined.text);
    if ('why' in read) {
      mistakes.add(line, read.why);
      above = [];
      if (mistakes.isFull) break;
      continue;
    }

    const { words, negated, comment } = read;
    above.push({ line, text: comment.replace(/^#+\s*/, '') });
    if (words.length === 0 && comment !== '') continue;

    checkMarks(above, words.length > 0);
    if (words.length > 0) {
      const texts = above.map((one) => one.text);
      const shown = negated ? `! ${read.text}` : read.text;
      commands.push({
        line,
        text: shown,
        words: respellNames(words),
        negated,
        ...readComments(texts, isGoal),
      });
    }
    above = [];
  }
  checkMarks(above, false);
  return commands;
}

function readLabLine(line: string): TypedCommand | LineMistake {
  const habit = shellHabits.find(([pattern]) => pattern.test(line));
  if (habit !== undefined) return { why: `A lab is not a shell script. ${habit[1]}` };

  const read = readCommandLine(line, { allowNegation: true });
  if ('why' in read) return read;

  const [name, operand = ''] = read.words;
  if (name === 'wait' && /^\d/.test(operand))
    return {
      why: `\`wait\` takes a condition, such as \`caught-up\`. To let time pass, write \`sleep ${operand}\`.`,
    };
  const sleep = readSleep(read);
  if (sleep !== null && 'why' in sleep) return sleep;
  if (name !== undefined) return read;

  const prefix = line.replace(read.comment, '').trim();
  return prefix === '' ? read : { why: `A command is missing after ${prefix}.` };
}
