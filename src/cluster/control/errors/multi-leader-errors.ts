/** Errors of clusters with several leaders. */
import { clusterFlag, defineError, detail, wordOf, because, endCause } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';
import type { CauseFact } from './facts.ts';

const { refused } = exitCodes;

export const conflictErrors = {
  conflict: defineError<'as' | 'key'>({
    exit: refused,
    what: 'The write would conflict with another one, so it was not made.',
    why: (facts) => detail(facts, 'Another leader has a write of this key that this one lacks.'),
    fix: (facts) =>
      `Read the key, and then write it again: \`replab get${clusterFlag(facts)}${typeof facts.as === 'string' ? ` --as ${facts.as}` : ''} ${wordOf(facts.key)}\`.`,
  }),
  'not-confirmed': defineError({
    exit: refused,
    what: 'Not all leaders have confirmed the write, so it was not made.',
    why: (facts) =>
      `With detection=sync each write needs every region${facts.detail ? `, but ${facts.detail}` : ''}.`,
    fix: (facts) =>
      `Bring the region back, or accept conflicts: \`replab set${clusterFlag(facts)} detection=async\`.`,
  }),
  'not-home': defineError<CauseFact | 'writer' | 'key'>({
    exit: refused,
    what: 'Only the home of the key takes its writes.',
    why: (facts) => `${detail(facts, 'The write went to another region.')} ${because(facts, '')}`.trim(),
    fix: (facts) =>
      endCause(
        facts,
        facts.writer
          ? `Write at ${facts.writer}, which replab does without --at.`
          : `See \`replab home${clusterFlag(facts)}\`.`,
      ),
  }),
  'bad-handler': defineError<'path'>({
    exit: exitCodes.usage,
    what: (facts) => `${facts.path} cannot be used as a conflict handler.`,
    why: (facts) => detail(facts, 'It cannot be loaded.'),
    fix: 'Write a file such as "export default (versions) => versions[0].value". See `replab help conflicts`.',
  }),
  'bad-edit': defineError<'key'>({
    exit: refused,
    what: 'The edit does not fit the value of the key.',
    why: (facts) => detail(facts, 'The key has another type, or the text is too short.'),
    fix: (facts) => `Look at the value: \`replab get${clusterFlag(facts)} ${wordOf(facts.key)}\`.`,
  }),
  'clock-behind': defineError({
    exit: refused,
    what: 'The write would lose by the wall clock, so it was not made.',
    why: (facts) =>
      `${detail(facts, 'The key has a write with a later time.')} A write that loses must not remove the edits or increments of a key.`,
    fix: 'Wait that long, write at a node whose clock is as far ahead, or use another key.',
  }),
};
