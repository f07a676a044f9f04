import { connectivityOf } from '../../../faults/connectivity.ts';
import { formatDuration } from '../../../lib/duration.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { shardsOf } from '../../../replication/shard.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { isDown } from '../../../cluster/client/cluster-view.ts';
import { waitFor } from '../../../cluster/client/wait-for.ts';
import { leaderConditions } from './conditions.ts';
import { withLeaders } from './view.ts';
import { requestEvents } from '../../../cluster/control/client.ts';
import { isNamed } from '../../../replication/events/event.ts';

/** The snapshot that a new node got for one shard. */
export interface CopyReport {
  readonly shard: number;
  readonly from: NodeId;
  /** Null if a real engine does not report it; the same holds for `keys`. */
  readonly at: string | null;
  readonly keys: number | null;
  readonly bytes: number;
  readonly copyMs: number | null;
  /** The entries that the leader appended during the copy; null if it did not see the end of the copy. */
  readonly meanwhile: number | null;
  /** The entries after the snapshot that the node applied until it had caught up; null if it did not report them. */
  readonly backlog: number | null;
  readonly catchUpMs: number | null;
}

export interface JoinWait {
  /** The wait ends with `not-joined` if the node receives nothing for this long. */
  readonly timeoutMs: number;
  progress(line: string): void;
}

/** Waits until a new node has caught up and is a full member in every shard. */
export async function awaitJoin(
  cluster: ClusterConnection,
  node: NodeId,
  { timeoutMs, progress }: JoinWait,
): Promise<void> {
  const facts = { cluster: cluster.name, node };
  const findMissing = leaderConditions['caught-up'].create([node]);
  let last = { reached: '', atMs: 0 };
  await waitFor(
    cluster.freshSnapshot,
    (snapshot) => {
      const { nodes } = withLeaders(snapshot, 'new followers');
      const view = nodes.find(({ id }) => id === node);
      if (view === undefined)
        throw new ReplabError('no-such-node', { ...facts, nodes: nodes.map(({ id }) => id).join(', ') });
      const missing = isDown(view) ? `${node} is ${view.state}` : findMissing(snapshot)?.text;
      // A new node begins to lag only after it has joined.
      if (missing === undefined || snapshot.faults.some(({ lag }) => lag?.nodes.includes(node))) return null;
      progress(missing);
      const reached = view.replicas.map(({ copy, applied }) => `${copy?.bytes} ${applied?.index}`).join();
      if (reached !== last.reached) last = { reached, atMs: performance.now() };
      const isStuck = isDown(view) || view.stopped !== null || staysCutOff(node, snapshot);
      if (!isStuck && performance.now() - last.atMs < timeoutMs) return missing;
      const detail = isStuck
        ? missing
        : `${missing}, and has received nothing for ${formatDuration(timeoutMs)}`;
      throw new ReplabError('not-joined', { ...facts, awaited: node, detail });
    },
    Number.POSITIVE_INFINITY,
    { keepsShortPause: true },
  );
}

/** True if a fault without an end separates the node from a leader that no failover will replace. */
function staysCutOff(node: NodeId, snapshot: Snapshot): boolean {
  const { cutBy } = connectivityOf(snapshot);
  const leaders = snapshot.health.shards.flatMap(({ writers }) => writers);
  const cuts = new Set(leaders.flatMap((leader) => [...cutBy(leader, node), ...cutBy(node, leader)]));
  return (
    snapshot.options['failover'] === 'manual' &&
    snapshot.faults.some(({ id, untilMs }) => untilMs === null && cuts.has(id))
  );
}

/** The last snapshot of each shard that the node has installed since an event. A shard without data needs none. */
export async function readCopies(
  cluster: ClusterConnection,
  node: NodeId,
  after: number,
): Promise<readonly CopyReport[]> {
  const events = await requestEvents(cluster, after);
  const own = events.filter((event) => ('for' in event.fields ? event.fields.for : event.node) === node);
  return shardsOf(cluster.spec.shards).flatMap((shard) => {
    const ofShard = own.filter(({ fields }) => (fields.shard ?? 0) === shard);
    const installed = ofShard.findLast(isNamed('snapshot-installed'))?.fields;
    const sent = ofShard.findLast(isNamed('snapshot-sent'))?.fields;
    const caughtUp = ofShard.findLast(isNamed('caught-up'))?.fields;
    if (installed === undefined) return [];
    const { from, at = null, keys = null, bytes, ms } = installed;
    return {
      shard,
      from: String(from),
      at,
      keys,
      bytes: bytes ?? 0,
      copyMs: ms,
      meanwhile: sent?.at === at ? sent.meanwhile : null,
      backlog: caughtUp?.entries ?? null,
      catchUpMs: caughtUp?.ms ?? null,
    };
  });
}
