import { longestRoundTripMs } from '../../../model/regions.ts';
import { compareEpochs } from '../../../replication/position.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { targetIn, type ClientTarget } from '../../../cluster/client/cluster-view.ts';
import type { LeaderSearch } from '../../../cluster/client/client-rules.ts';

/**
 * The time that a node has to answer, in addition to the round trip. A node that is paused, or whose messages are held
 * back, is left out.
 */
const answerMs = 500;

/** Asks every node whether it leads a shard, and takes the leader of the highest epoch. Null: there is none. */
export async function searchLeader(
  cluster: ClusterConnection,
  { shard, place, withinMs }: LeaderSearch,
): Promise<ClientTarget | null> {
  const snapshot = await cluster.recentSnapshot();
  const { access } = cluster.kind;
  const patienceMs = Math.min(
    access.roundTrips * (answerMs + longestRoundTripMs(cluster.spec.regions)),
    withinMs,
  );
  const answers = await Promise.all(
    snapshot.nodes.map(async ({ id }) => {
      const target = targetIn(snapshot, id, place);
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
