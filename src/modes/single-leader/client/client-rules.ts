import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { ClientRules, LeaderSearch } from '../../../cluster/client/client-rules.ts';
import { canElect, errorsDuringElection } from './elections.ts';
import { listLost, lossesSince } from './losses.ts';
import { ofShard } from '../../../model/shard-view.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { comparePositions, parsePosition, compareEpochs } from '../../../replication/log/position.ts';
import type { Answered } from '../../../cluster/client/key-value.ts';
import { withLeaders } from './view.ts';
import { chooseLog } from './choose-log.ts';
import type { ErrorFacts, RequestFact } from '../../../cluster/control/errors/facts.ts';
import { longestRoundTripMs } from '../../../model/regions.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { targetIn, type ClientTarget } from '../../../cluster/client/cluster-view.ts';

/**
 * The time that a node has to answer, in addition to the round trip. A node that is paused, or whose messages are held
 * back, is left out.
 */
const answerMs = 500;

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
  loadDataReader: async () => (await import('./stored-data.ts')).readLeaderData,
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

/** Asks every node whether it leads a shard, and takes the leader of the highest epoch. Null: there is none. */
async function searchLeader(
  cluster: ClusterConnection,
  { shard, endpoint, withinMs }: LeaderSearch,
): Promise<ClientTarget | null> {
  const snapshot = await cluster.recentSnapshot();
  const { access } = cluster.kind;
  const patienceMs = Math.min(
    access.roundTrips * (answerMs + longestRoundTripMs(cluster.spec.regions)),
    withinMs,
  );
  const answers = await Promise.all(
    snapshot.nodes.map(async ({ id }) => {
      const target = targetIn(snapshot, id, endpoint);
      if (target === null) return null;
      const epoch = await access.askLedEpoch(cluster, target, shard, patienceMs);
      return epoch === null || epoch instanceof ReplabError ? epoch : { target, epoch };
    }),
  );
  const leaders = answers.filter((answer) => answer !== null && 'epoch' in answer);
  // Without this, the error of a leader that takes no more connections would read "there is no leader".
  const refusal = answers.find(
    (answer, i) => answer instanceof ReplabError && snapshot.nodes[i]!.role === 'leader',
  );
  if (leaders.length === 0 && refusal instanceof ReplabError) throw refusal;
  return leaders.toSorted((a, b) => compareEpochs(b.epoch, a.epoch))[0]?.target ?? null;
}
