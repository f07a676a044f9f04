/**
 * Errors of sessions, including requests that a node refuses because of a session.
 * Each entry is `defineError<names of its facts>(exit code, what happened, why, the fix)`. The facts `f` are the values
 * that the error was thrown with. `c(f)` is ` -c CLUSTER`. `detail(f, text)` is the thrown reason, or else `text`.
 * Likewise, `endCause` gives the command that ends a diagnosed cause, such as a paused node.
 */
import { c, defineError, detail, endCause, suggestTimeout } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';
import type { CauseFact } from './facts.ts';

const { usage, notFound, refused } = exitCodes;

export const sessionErrors = {
  'bad-token': defineError<'source'>(
    usage,
    (f) => `${f.source} is not a valid token.`,
    (f) => detail(f, 'It does not have the form of a token.'),
    '`replab token export NAME` prints a token.',
  ),
  'no-such-session': defineError<'as' | 'names'>(
    notFound,
    (f) => `There is no session of ${f.as}.`,
    (f) =>
      `${f.as} has read and written nothing since the cluster started, or since \`token clear\`.${f.names === '' ? '' : ` There are sessions of ${f.names}.`}`,
    (f) => `A session begins with the first command of this user: \`replab get${c(f)} --as ${f.as} x\`.`,
  ),
  'session-unreadable': defineError<'as'>(
    refused,
    (f) => `The session of ${f.as} cannot be read.`,
    (f) => detail(f, 'Its file is damaged.'),
    (f) => `Forget what ${f.as} has seen: \`replab token${c(f)} clear ${f.as}\`.`,
  ),
  'identity-busy': defineError<'as' | 'within' | 'withinMs'>(
    refused,
    (f) => `Another command with \`--as ${f.as}\` is still running.`,
    (f) => `A session does one thing at a time; this command waited ${f.within} for its turn.`,
    (f) => `Wait longer: ${suggestTimeout(f)}.`,
  ),
  'not-seen-yet': defineError<CauseFact | 'key'>(
    refused,
    (f) => `${f.node ?? 'This node'} does not yet have all entries that this session has seen.`,
    (f) => detail(f, 'Its log did not reach that position in time.'),
    (f) => {
      const end = endCause(f, '');
      // Only the error of a write has a key. A write goes to one node, while a read has already tried all others.
      if (typeof f.key === 'string')
        return `Write without \`--at\`: the write then goes to a node that has them.${end && ` ${end}`}`;
      return end || `Wait until it has them: \`replab wait${c(f)} caught-up\`.`;
    },
  ),
  'write-lost': defineError<'perhaps' | 'token' | 'forkedAt'>(
    refused,
    (f) =>
      `The cluster ${f.perhaps ? 'may have lost' : 'lost'} a write that this session had made or read: ${f.token}.`,
    (f) => `The log of ${f.node ?? 'the node'} has other entries after ${f.forkedAt}.`,
    'The session goes on without it. `replab events --name discarded` lists the entries that nodes discarded.',
  ),
};
