import { commandLimits } from '../../../lib/input-limits.ts';
import { splitWords, trimContinuation, type Split, type Word } from '../../../lib/shell-words.ts';
import type { CommandLine, MarkFlaw } from '../lab.ts';
import type { MistakeList } from './mistake.ts';
import { findMarkFlaw, readComments } from './step-marks.ts';
import { respellNames } from '../../commands/line-names.ts';
import { withPasted } from '../../../lib/pasted.ts';

/** Lines that the author of a shell script writes out of habit, and what a lab has instead. */
const shellHabits: readonly (readonly [line: RegExp, advice: string])[] = [
  [/^\s*(sleep\s|wait\s+\d)/, 'It does not sleep, but waits for a condition, such as `wait caught-up`.'],
  [/^\s*set -[euxo]+(\s|$)/, 'It stops at the first command that fails, so leave this line out.'],
  [/^\s*(export|unset) REPLAB_CLUSTER\b/, 'It has a cluster of its own, so leave this line out.'],
];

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
  const lines = text.split('\n').map(trimContinuation);
  let typed = '';
  let quote: string | null = null;
  let began = first;
  let above: string[] = [];
  const checkMarks = (comments: readonly string[], from: number, hasCommand: boolean): void => {
    for (const [i, comment] of comments.entries()) {
      const why = findMarkFlaw(comment, hasCommand, isGoal);
      if (why !== null) onFlaw?.({ line: from + i, why });
    }
  };
  for (const [i, one] of lines.entries()) {
    if (typed === '') {
      began = first + i;
      if (/^\s*#/.test(one)) {
        above.push(commentText(one));
        continue;
      }
    }
    if (first + i - began >= commandLimits.lines) {
      mistakes.add(began, `A command has at most ${commandLimits.lines} lines. Is a quote not closed?`);
      break;
    }
    if (i + 1 < lines.length && staysInQuote(quote, one)) {
      typed += `${one}\n`;
      continue;
    }
    // Between two words, the indent of a continued line would only be a gap in the middle of the command.
    const isBetweenWords = /[^\\] $/.test(typed) && splitWords(typed).type === 'words';
    const joined = typed + (isBetweenWords ? one.trimStart() : one);
    const split = splitWords(joined);
    quote = findOpenQuote(split);
    // A backslash at the end of a comment continues nothing.
    const goesOn = split.type !== 'words' && /(?:^|[^\\])(?:\\\\)*\\$/.test(joined);
    if (goesOn && i + 1 < lines.length) {
      typed = joined.slice(0, -1);
      continue;
    }
    if (split.type === 'open' && i + 1 < lines.length) {
      typed = `${joined}\n`;
      continue;
    }
    const why = explainBadLine(joined, split);
    if (why !== null) {
      mistakes.add(began, why);
    } else if (split.type === 'words') {
      const comments = [...above, commentText(joined.slice(split.words.at(-1)?.to))];
      const command = commandOf(mistakes, began, joined, split.words, readComments(comments, isGoal));
      checkMarks(comments, began - above.length, command !== null);
      if (command !== null) commands.push(command);
    }
    if (mistakes.isFull) break;
    above = [];
    typed = '';
    quote = null;
  }
  checkMarks(above, first + lines.length - above.length, false);
  return commands;
}

/** Null if the line has the syntax of a command. */
function explainBadLine(line: string, split: Split): string | null {
  const habit = shellHabits.find(([pattern]) => pattern.test(line));
  if (habit !== undefined) return `A lab is not a shell script. ${habit[1]}`;
  if (split.type === 'open') return `A ${openText(split.waitsFor)} is not closed in this block.`;
  if (split.type === 'operator')
    return withPasted(`${split.operator} means nothing here: quote it. A line is one command.`, line);
  return null;
}

/** Null if the line has no command, or a mistake. */
function commandOf(
  mistakes: MistakeList,
  line: number,
  typed: string,
  split: readonly Word[],
  comments: ReturnType<typeof readComments>,
): CommandLine | null {
  if (split.length > commandLimits.words) {
    mistakes.add(line, `A command has at most ${commandLimits.words} words.`);
    return null;
  }
  // A line that was copied from the manual begins with the prompt.
  const unprompted = split[0]?.text === '$' ? split.slice(1) : split;
  const negated = unprompted[0]?.text === '!';
  const bare = negated ? unprompted.slice(1) : unprompted;
  const words = bare[0]?.text.toLowerCase() === 'replab' ? bare.slice(1) : bare;
  const [first, last] = [words[0], words.at(-1)];
  if (first !== undefined && last !== undefined) {
    const text = `${negated ? '! ' : ''}${typed.slice(first.from, last.to)}`;
    return {
      line,
      text,
      words: respellNames(words.map((word) => word.text)),
      negated,
      ...comments,
    };
  }
  if (split.length > 0)
    mistakes.add(line, `\`${negated ? '!' : split.at(-1)!.text}\` is followed by a command.`);
  return null;
}

/** Reads a line inside a quote alone, because to split the whole command again for each line would take quadratic time. */
function staysInQuote(quote: string | null, line: string): boolean {
  return quote !== null && !line.endsWith('\\') && findOpenQuote(splitWords(quote + line)) === quote;
}

function findOpenQuote(split: Split): string | null {
  return split.type === 'open' && split.waitsFor !== '\\' ? split.waitsFor : null;
}

function commentText(text: string): string {
  return text.trim().replace(/^#+\s*/, '');
}

function openText(waitsFor: string): string {
  return waitsFor === '\\' ? 'line that goes on' : `quote (${waitsFor})`;
}
