/**
 * One snapshot of the cluster's status that all clients of a load share. A client needs a snapshot before each operation, to
 * choose a node. If it asked the supervisor each time, the load would measure the supervisor. An old snapshot does no harm: a
 * node that no longer takes writes names the one that does.
 */
import type { Snapshot } from '../../model/snapshot.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { shardOf } from '../../replication/shard.ts';
import type { ClusterConnection } from '../client/cluster-connection.ts';
import type { ClientTarget } from '../client/cluster-view.ts';
import { within } from '../os/poll.ts';

export interface LiveCluster {
  /** Returns the shared snapshot. Where several nodes take writes, each client prefers another, so the load reaches them all. */
  connectionOf(client: number): ClusterConnection;
  /** The role of the node for reads of the key; null: all replicas are alike. */
  roleOf(node: NodeId, key: string): string | null;
  /** Aborts when the cluster goes down, or its supervisor does. */
  readonly gone: AbortSignal;
  close(): void;
}

/** The greatest age of the snapshot while the cluster changes. */
const everyMs = 200;

/** Without `followsSnapshots`, it keeps the first snapshot, and only watches for the end of the cluster. */
export async function openLiveCluster(
  cluster: ClusterConnection,
  followsSnapshots = true,
): Promise<LiveCluster> {
  const aborter = new AbortController();
  const gone = new AbortController();
  let latest: Snapshot = await cluster.freshSnapshot();
  const { signal } = aborter;
  // Either stream ends with the cluster. That of events is cheaper: snapshots of many nodes would delay the supervisor, which
  // also passes on the messages of a user's own nodes.
  const watching = followsSnapshots
    ? cluster.request('watch', { everyMs }, { signal, onItem: (snapshot) => (latest = snapshot) })
    : cluster.request('events', { after: latest.events, follow: true }, { signal, onItem() {} });
  const onEnd = (): void => gone.abort();
  watching.then(onEnd, onEnd);
  const kind = withSharedSearch(cluster.kind);
  const readRoles = Object.keys(cluster.kind.descriptor.readRoles ?? {});
  return {
    connectionOf(client) {
      let original = latest;
      let reordered = preferring(latest, client);
      const snapshot = (): Promise<Snapshot> => {
        if (original !== latest) reordered = preferring(latest, client);
        original = latest;
        return Promise.resolve(reordered);
      };
      return { ...cluster, kind, recentSnapshot: snapshot, freshSnapshot: snapshot };
    },
    roleOf(node, key) {
      const roles = latest.health.shards[shardOf(key, cluster.spec.shards)]?.roles ?? {};
      return readRoles.find((name) => roles[name]?.includes(node)) ?? readRoles.at(-1) ?? null;
    },
    gone: gone.signal,
    close: () => aborter.abort(),
  };
}

/**
 * A search for the leader connects to every node. During a failover all clients search again and again, and hundreds of logins
 * per second would delay the promotion of a database server. So the clients in one place share the search that is under way.
 */
function withSharedSearch(kind: ClusterConnection['kind']): ClusterConnection['kind'] {
  const { leader } = kind.rules;
  if (leader === null) return kind;

  const underWay = new Map<string, Promise<ClientTarget | null>>();
  const find: typeof leader.find = (cluster, search) => {
    const key = `${search.shard} ${search.endpoint}`;
    const found = underWay.getOrInsertComputed(key, () =>
      leader.find(cluster, search).finally(() => underWay.delete(key)),
    );
    return within(found, search.withinMs);
  };
  return { ...kind, rules: { ...kind.rules, leader: { ...leader, find } } };
}

/** The snapshot with the nodes, and the writers of each shard, in another order for each client. */
function preferring(snapshot: Snapshot, client: number): Snapshot {
  const { health, nodes } = snapshot;
  if (health.shards.every(({ writers }) => writers.length < 2)) return snapshot;
  const shards = health.shards.map((shard) => ({ ...shard, writers: rotate(shard.writers, client) }));
  return { ...snapshot, nodes: rotate(nodes, client), health: { ...health, shards } };
}

function rotate<T>(items: readonly T[], by: number): readonly T[] {
  const first = by % Math.max(1, items.length);
  return [...items.slice(first), ...items.slice(0, first)];
}
