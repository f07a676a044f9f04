import { commandLimits } from '../../../lib/input-limits.ts';
import { splitWords, trimContinuation, type Word } from '../../../lib/shell-words.ts';
import type { CommandLine, MarkFlaw } from '../lab.ts';
import { mistake } from './mistake.ts';
import { findMarkFlaw, readComments } from './step-marks.ts';
import { respellNames } from '../../commands/line-names.ts';
import { withPasted } from '../../../lib/pasted.ts';

/**
 * Reads the command lines of a block. The syntax is that of sh: `#` comments, quotes over several lines, and a
 * backslash at the end of a line that continues. `first` is the number of the block's first line in the file.
 * Only the goal of a task has the mark `miss:`.
 */
export function readCommandLines(
  file: string,
  first: number,
  text: string,
  onFlaw?: (flaw: MarkFlaw) => void,
  isGoal = false,
): readonly CommandLine[] {
  const commands: CommandLine[] = [];
  const lines = text.split('\n').map(trimContinuation);
  let typed = '';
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
    if (first + i - began >= commandLimits.lines)
      throw mistake(
        file,
        began,
        `A command has at most ${commandLimits.lines} lines. Is a quote not closed?`,
      );
    // Between two words, the indent of a continued line would only be a gap in the middle of the command.
    const isBetweenWords = /[^\\] $/.test(typed) && splitWords(typed).type === 'words';
    const joined = typed + (isBetweenWords ? one.trimStart() : one);
    const goesOn = /(?:^|[^\\])(?:\\\\)*\\$/.test(joined);
    if (goesOn && i + 1 < lines.length) {
      typed = joined.slice(0, -1);
      continue;
    }
    const split = splitWords(joined);
    if (split.type === 'open' && i + 1 < lines.length) {
      typed = `${joined}\n`;
      continue;
    }
    if (split.type === 'open')
      throw mistake(file, began, `A ${openText(split.waitsFor)} is not closed in this block.`);
    if (split.type === 'operator') {
      throw mistake(
        file,
        began,
        withPasted(`${split.operator} means nothing here: quote it. A line is one command.`, joined),
      );
    }
    const comments = [...above, commentText(joined.slice(split.words.at(-1)?.to))];
    const command = commandOf(file, began, joined, split.words, readComments(comments, isGoal));
    checkMarks(comments, began - above.length, command !== null);
    if (command !== null) commands.push(command);
    above = [];
    typed = '';
  }
  checkMarks(above, first + lines.length - above.length, false);
  return commands;
}

function commandOf(
  file: string,
  line: number,
  typed: string,
  split: readonly Word[],
  comments: ReturnType<typeof readComments>,
): CommandLine | null {
  if (split.length > commandLimits.words)
    throw mistake(file, line, `A command has at most ${commandLimits.words} words.`);
  const negated = split[0]?.text === '!';
  const bare = negated ? split.slice(1) : split;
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
  if (negated) throw mistake(file, line, '`!` is followed by a command.');
  if (bare.length > 0) throw mistake(file, line, '`replab` is followed by a command.');
  return null;
}

function commentText(text: string): string {
  return text.trim().replace(/^#+\s*/, '');
}

function openText(waitsFor: string): string {
  return waitsFor === '\\' ? 'line that goes on' : `quote (${waitsFor})`;
}
