/**
 * Errors of clusters with several leaders.
 * Each entry is `defineError<names of its facts>(exit code, what happened, why, the fix)`. The facts `f` are the values
 * that the error was thrown with. `c(f)` is ` -c CLUSTER`. `detail(f, text)` is the thrown reason, or else `text`.
 * Likewise, `because` gives a diagnosed cause, such as "n1 is paused", and `endCause` the command that ends that cause.
 */
import { c, defineError, detail, wordOf, because, endCause } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';
import type { CauseFact } from './facts.ts';

const { refused } = exitCodes;

export const conflictErrors = {
  conflict: defineError<'as' | 'key'>(
    refused,
    'The write would conflict with another one, so it was not made.',
    (f) => detail(f, 'Another leader has a write of this key that this one lacks.'),
    (f) =>
      `Read the key, and then write it again: \`replab get${c(f)}${typeof f.as === 'string' ? ` --as ${f.as}` : ''} ${wordOf(f.key)}\`.`,
  ),
  'not-confirmed': defineError(
    refused,
    'Not all leaders have confirmed the write, so it was not made.',
    (f) => `With detection=sync each write needs every region${f.detail ? `, but ${f.detail}` : ''}.`,
    (f) => `Bring the region back, or accept conflicts: \`replab set${c(f)} detection=async\`.`,
  ),
  'not-home': defineError<CauseFact | 'writer' | 'key'>(
    refused,
    'Only the home of the key takes its writes.',
    (f) => `${detail(f, 'The write went to another region.')} ${because(f, '')}`.trim(),
    (f) =>
      endCause(
        f,
        f.writer ? `Write at ${f.writer}, which replab does without --at.` : `See \`replab home${c(f)}\`.`,
      ),
  ),
  'bad-handler': defineError<'path'>(
    exitCodes.usage,
    (f) => `${f.path} cannot be used as a conflict handler.`,
    (f) => detail(f, 'It cannot be loaded.'),
    'Write a file such as "export default (versions) => versions[0].value". See `replab help conflicts`.',
  ),
  'bad-edit': defineError<'key'>(
    refused,
    'The edit does not fit the value of the key.',
    (f) => detail(f, 'The key has another type, or the text is too short.'),
    (f) => `Look at the value: \`replab get${c(f)} ${wordOf(f.key)}\`.`,
  ),
  'clock-behind': defineError(
    refused,
    'The write would lose by the wall clock, so it was not made.',
    (f) =>
      `${detail(f, 'The key has a write with a later time.')} A write that loses must not remove the edits or increments of a key.`,
    'Wait that long, write at a node whose clock is as far ahead, or use another key.',
  ),
};
