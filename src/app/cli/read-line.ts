/**
 * Reads a typed command line, wherever replab takes one: in scripts, labs, tasks, `shell`, `watch` and the library. The
 * syntax is that of sh, without expansion and operators. What users type or paste before the command is dropped:
 *
 *     $ replab put x "a b"  # a note    →    words: put, x, a b    text: put x "a b"    comment: # a note
 */
import { commandLimits } from '../../lib/input-limits.ts';
import { withPasted } from '../../lib/pasted.ts';
import { splitWords, type Word } from '../../lib/shell-words.ts';

export interface TypedCommand {
  /** Empty if the line has no command. Names are spelled as they were typed. */
  readonly words: readonly string[];
  /** These words with their quotes. */
  readonly text: string;
  /** The line begins with `!`: its command is expected to fail. */
  readonly negated: boolean;
  /** With its `#`; empty if there is none. */
  readonly comment: string;
}

export interface LineMistake {
  /** Whole sentences. */
  readonly why: string;
  readonly isOverLimit?: true;
}

/** Without `allowNegation`, `!` is an ordinary word, and no command has that name. */
export function readCommandLine(line: string, { allowNegation = false } = {}): TypedCommand | LineMistake {
  const split = splitWords(line);
  if (split.type === 'operator')
    return {
      why: withPasted(`${split.operator} means nothing here: quote it. A line is one command.`, line),
    };
  if (split.type === 'open')
    return { why: split.waitsFor === '\\' ? 'Nothing follows the backslash.' : 'A quote is not closed.' };
  if (split.words.length > commandLimits.words)
    return { why: `A command has at most ${commandLimits.words} words.`, isOverLimit: true };

  // A line that was copied from the manual begins with the prompt.
  const unprompted = dropPrefix(split.words, '$');
  const negated = allowNegation && unprompted[0]?.text === '!';
  const called = negated ? unprompted.slice(1) : unprompted;
  const words = dropPrefix(called, ...(called[0]?.text === 'npx' ? ['npx', 'replab'] : ['replab']));
  if (negated && words.length === 0) return { why: 'A command is missing after !.' };

  return {
    words: words.map(({ text }) => text),
    text: line.slice(words[0]?.from ?? 0, words.at(-1)?.to ?? 0),
    negated,
    comment: line.slice(split.words.at(-1)?.to).trim(),
  };
}

function dropPrefix(words: readonly Word[], ...prefix: readonly string[]): readonly Word[] {
  const hasPrefix = prefix.every((text, i) => words[i]?.text.toLowerCase() === text);
  return hasPrefix ? words.slice(prefix.length) : words;
}
