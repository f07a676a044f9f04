import type { ClientPlace } from '../../../model/place.ts';
import { longestRoundTripMs } from '../../../model/regions.ts';
import { compareEpochs, parseEpoch, type Epoch } from '../../../replication/position.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { targetIn, type ClientTarget } from '../../../cluster/client/cluster-view.ts';
import { isOnRealEngine, tryDriver } from '../../../cluster/client/servers/drivers.ts';
import { openReplabConnection } from '../../../engines/replab/connection.ts';
import { resolvePlace } from '../servers/places.ts';

/**
 * The time that a node has to answer, in addition to the round trip. A node that is paused, or whose messages are held
 * back, is left out.
 */
const answerMs = 500;

/** The login at a real engine takes several round trips. */
const loginFactor = 3;

export interface WriterSearch {
  readonly shard: number;
  readonly place: ClientPlace;
  readonly withinMs: number;
}

/** Asks every node whether it leads a shard, and takes the leader of the highest epoch. Null: there is none. */
export async function findWriter(
  cluster: ClusterConnection,
  { shard, place, withinMs }: WriterSearch,
): Promise<ClientTarget | null> {
  const snapshot = await cluster.recentSnapshot();
  const factor = isOnRealEngine(snapshot) ? loginFactor : 1;
  const patienceMs = Math.min(factor * (answerMs + longestRoundTripMs(cluster.spec.regions)), withinMs);
  const answers = await Promise.all(
    snapshot.nodes.map(async ({ id }) => {
      const target = targetIn(snapshot, id, place);
      if (target === null) return null;
      const epoch = await (isOnRealEngine(snapshot)
        ? askServerForEpoch(cluster, target, patienceMs)
        : epochLedBy(target, shard, patienceMs));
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

async function askServerForEpoch(
  cluster: ClusterConnection,
  target: ClientTarget,
  withinMs: number,
): Promise<Epoch | ReplabError | null> {
  const done = await tryDriver(cluster, { ...target, withinMs }, (driver) => driver.locate());
  if ('code' in done)
    return done.facts.serverError === undefined
      ? null
      : new ReplabError(done.code, { cluster: cluster.name, node: target.node, ...done.facts });
  if (!done.answer.leads || done.answer.place === null) return null;
  return (await resolvePlace(cluster, await cluster.recentSnapshot(), done.answer.place)).epoch;
}

async function epochLedBy({ address }: ClientTarget, shard: number, withinMs: number): Promise<Epoch | null> {
  const connection = openReplabConnection(address);
  const answer = await connection.who(shard, withinMs);
  connection.close();
  if (answer.type !== 'told') return null;
  const { role, holding, epoch = null } = answer.told;
  // During a promotion there may be no leader for a moment. The old one holds writes back until it knows the new one.
  return (role === 'leader' || holding === true) && epoch !== null ? parseEpoch(epoch) : null;
}
