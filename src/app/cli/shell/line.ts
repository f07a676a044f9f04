import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { readCommandLine } from '../read-line.ts';
import { readSleep } from '../sleep.ts';

/** The request in a line of the shell. */
export type ShellRequest =
  | { readonly type: 'nothing' }
  | { readonly type: 'exit'; readonly code: number | null }
  | { readonly type: 'sleep'; readonly ms: number }
  | { readonly type: 'run'; readonly words: readonly string[]; readonly negated: boolean };

/** Throws ReplabError `usage` for syntax that only other shells have, such as pipes. */
export function readLine(text: string): ShellRequest {
  const read = readCommandLine(text, { allowNegation: true });
  if ('why' in read) {
    if (read.isOverLimit) throw new ReplabError('over-limit', { source: 'The command', detail: read.why });
    throw shellUsageError(read.why);
  }

  const sleep = readSleep(read);
  if (sleep !== null && 'why' in sleep) throw shellUsageError(sleep.why);
  if (sleep !== null) return { type: 'sleep', ms: sleep.ms };

  const { words, negated } = read;
  const [first, second] = words;
  if (first === undefined) return { type: 'nothing' };
  if (!/^(?:exit|quit)$/i.test(first)) return { type: 'run', words, negated };
  if (words.length > 2 || (second !== undefined && !/^\d{1,3}$/.test(second)))
    throw shellUsageError(`${first} takes only an exit code.`);
  return { type: 'exit', code: second === undefined ? null : Number(second) };
}

export function shellUsageError(message: string): ReplabError {
  return usageError('shell', message);
}
