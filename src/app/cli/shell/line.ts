import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { commandLimits } from '../../../lib/input-limits.ts';
import { splitWords } from '../../../lib/shell-words.ts';
import { withPasted } from '../../../lib/pasted.ts';

/** The request in a line of the shell. */
export type ShellRequest =
  | { readonly type: 'nothing' }
  /** A quote is open: the next line belongs to it. */
  | { readonly type: 'more' }
  | { readonly type: 'exit'; readonly code: number | null }
  | { readonly type: 'run'; readonly words: readonly string[]; readonly negated: boolean };

/** Throws ReplabError `usage` for syntax that only other shells have, such as pipes. */
export function readLine(text: string): ShellRequest {
  const split = splitWords(text);
  if (split.type === 'operator') {
    throw shellUsageError(
      withPasted(
        `${split.operator} has no meaning in this shell: put it in quotes, or use your own shell.`,
        text,
      ),
    );
  }
  if (split.type === 'open') return { type: 'more' };
  if (split.words.length > commandLimits.words)
    throw new ReplabError('over-limit', {
      source: 'The command',
      detail: `A command has at most ${commandLimits.words} words`,
    });
  const typed = split.words.map((word) => word.text);
  const negated = typed[0] === '!';
  const words = negated ? typed.slice(1) : typed;
  // Users type `replab` out of habit.
  const line = words[0]?.toLowerCase() === 'replab' ? words.slice(1) : words;
  const [first, second] = line;
  if (first === undefined) {
    if (negated) throw shellUsageError('A command is missing after !.');
    return { type: 'nothing' };
  }
  if (!/^(?:exit|quit)$/i.test(first)) return { type: 'run', words: line, negated };
  if (line.length > 2 || (second !== undefined && !/^\d{1,3}$/.test(second)))
    throw shellUsageError(`${first} takes only an exit code.`);
  return { type: 'exit', code: second === undefined ? null : Number(second) };
}

export function shellUsageError(message: string): ReplabError {
  return usageError('shell', message);
}
