/** `sleep` is a word of scripts, labs and `replab shell`. It is no command, because a user's own shell has one. */
import { parseDuration, waitable } from '../../lib/duration.ts';
import type { LineMistake, TypedCommand } from './read-line.ts';

/** Reads `sleep 500ms`, or `sleep 0.5` in seconds as in sh. Null for a line that does not sleep. */
export function readSleep({
  words: [name, ...rest],
  negated,
}: Pick<TypedCommand, 'words' | 'negated'>): { readonly ms: number } | LineMistake | null {
  const isExpected = name === 'expect-exit' && rest[rest[1] === '--' ? 2 : 1] === 'sleep';
  if (name !== 'sleep' && !isExpected) return null;
  if (negated || isExpected)
    return { why: `\`sleep\` cannot fail, so leave out \`${negated ? '!' : 'expect-exit'}\`.` };

  const duration = rest.join(' ').replace(/^\./, '0.');
  const ms = parseDuration(/\d$/.test(duration) ? `${duration}s` : duration);
  if (ms === null) return { why: '`sleep` takes one duration, such as `sleep 2s` or `sleep 500ms`.' };
  return { ms: waitable(ms) };
}
