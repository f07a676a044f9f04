import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { ClientRules } from '../../../cluster/client/client-rules.ts';
import { canElect, errorsDuringElection } from './elections.ts';
import { searchLeader } from './find-leader.ts';
import { listLost, lossesSince } from './losses.ts';
import { ofShard } from '../../../model/shard-view.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { comparePositions, parsePosition } from '../../../replication/position.ts';
import type { Answered } from '../../../cluster/client/key-value.ts';
import { withLeaders } from './view.ts';
import { chooseLog } from './choose-log.ts';
import type { ErrorFacts, RequestFact } from '../../../cluster/control/errors/facts.ts';

export const singleLeaderClient: ClientRules = {
  hasCommonLog: true,
  leader: {
    find: searchLeader,
    missing: (facts: ErrorFacts<RequestFact>) => new ReplabError('no-leader', facts),
    refusals: ['no-leader', 'fenced', 'stale-leader'],
    succession: {
      errors: errorsDuringElection,
      progress: 'found no leader; waiting for an election',
      isPossible: canElect,
    },
    ahead: leaderAhead,
  },
  chooseLog: (snapshot, named) => chooseLog(withLeaders(snapshot, 'log'), named),
  losses: {
    find: async (...asked) => (await import('../lost/find-lost.ts')).findLostWrites(...asked),
    since: lossesSince,
    list: listLost,
  },
  chaosCommands: ['switchover'],
  back: 'caught-up',
  loadDiff: async () => (await import('./diff-logs.ts')).diffLogs,
  // Nodes check the positions that a session has seen.
  whyNotKept: () => null,
  isOverruled: () => false,
};

/** A warning if the leader's log is newer than the answer to a read; else null. */
function leaderAhead({ shard, at }: Answered, whole: Snapshot): string | null {
  const { leaders, nodes } = withLeaders(ofShard(whole, shard), 'leader');
  const leader = leaders.find(({ newest }) => newest)?.id;
  const last = nodes.find(({ id }) => id === leader)?.received ?? null;
  return last !== null && comparePositions(parsePosition(last.text)!, at) > 0
    ? `the leader ${leader} is at ${last.text}, so this value may be old`
    : null;
}
