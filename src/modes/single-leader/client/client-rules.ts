import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { ClientRules } from '../../../cluster/client/client-rules.ts';
import { diffLogs } from './diff-logs.ts';
import { canElect, errorsDuringElection } from './elections.ts';
import { findWriter } from './find-leader.ts';
import { listLost, lossesSince } from './losses.ts';
import { writerAhead } from './writer-ahead.ts';

export const singleLeaderClient: ClientRules = {
  hasCommonLog: true,
  writer: {
    noun: 'leader',
    find: findWriter,
    missing: (facts) => new ReplabError('no-leader', facts),
    refusals: ['no-leader', 'fenced', 'stale-leader'],
    succession: {
      errors: errorsDuringElection,
      progress: 'found no leader; waiting for an election',
      isPossible: canElect,
    },
    ahead: writerAhead,
  },
  losses: { since: lossesSince, list: listLost },
  chaosCommands: ['switchover'],
  back: 'caught-up',
  diff: diffLogs,
  // Nodes check the positions that a session has seen.
  whyNotKept: () => null,
  isOverruled: () => false,
};
