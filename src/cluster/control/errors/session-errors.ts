/** Errors of sessions, including requests that a node refuses because of a session. */
import { clusterFlag, defineError, detail, endCause, suggestTimeout } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';
import type { CauseFact } from './facts.ts';

const { usage, notFound, refused } = exitCodes;

export const sessionErrors = {
  'bad-token': defineError<'source'>({
    exit: usage,
    what: (facts) => `${facts.source} is not a valid token.`,
    why: (facts) => detail(facts, 'It does not have the form of a token.'),
    fix: '`replab token export NAME` prints a token.',
  }),
  'no-such-session': defineError<'as' | 'names'>({
    exit: notFound,
    what: (facts) => `There is no session of ${facts.as}.`,
    why: (facts) =>
      `${facts.as} has read and written nothing since the cluster started, or since \`token clear\`.${facts.names === '' ? '' : ` There are sessions of ${facts.names}.`}`,
    fix: (facts) =>
      `A session begins with the first command of this user: \`replab get${clusterFlag(facts)} --as ${facts.as} x\`.`,
  }),
  'session-unreadable': defineError<'as'>({
    exit: refused,
    what: (facts) => `The session of ${facts.as} cannot be read.`,
    why: (facts) => detail(facts, 'Its file is damaged.'),
    fix: (facts) =>
      `Forget what ${facts.as} has seen: \`replab token${clusterFlag(facts)} clear ${facts.as}\`.`,
  }),
  'identity-busy': defineError<'as' | 'within' | 'withinMs'>({
    exit: refused,
    what: (facts) => `Another command with \`--as ${facts.as}\` is still running.`,
    why: (facts) => `A session does one thing at a time; this command waited ${facts.within} for its turn.`,
    fix: (facts) => `Wait longer: ${suggestTimeout(facts)}.`,
  }),
  'not-seen-yet': defineError<CauseFact | 'key'>({
    exit: refused,
    what: (facts) => `${facts.node ?? 'This node'} does not yet have all entries that this session has seen.`,
    why: (facts) => detail(facts, 'Its log did not reach that position in time.'),
    fix: (facts) => {
      const end = endCause(facts, '');
      // Only the error of a write has a key. A write goes to one node, while a read has already tried all others.
      if (typeof facts.key === 'string')
        return `Write without \`--at\`: the write then goes to a node that has them.${end && ` ${end}`}`;
      return end || `Wait until it has them: \`replab wait${clusterFlag(facts)} caught-up\`.`;
    },
  }),
  'write-lost': defineError<'perhaps' | 'token' | 'forkedAt'>({
    exit: refused,
    what: (facts) =>
      `The cluster ${facts.perhaps ? 'may have lost' : 'lost'} a write that this session had made or read: ${facts.token}.`,
    why: (facts) => `The log of ${facts.node ?? 'the node'} has other entries after ${facts.forkedAt}.`,
    fix: 'The session goes on without it. `replab events --name discarded` lists the entries that nodes discarded.',
  }),
};
