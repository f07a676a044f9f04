import type { Snapshot } from '../../model/snapshot.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { shardOf } from '../../replication/shard.ts';
import type { ClusterConnection } from '../client/cluster-connection.ts';

/** The latest snapshot of the cluster, which all clients of a load share. */
export interface LiveCluster {
  /**
   * Clients look for a node before every operation. This connection answers from the latest snapshot, so they do not
   * ask the supervisor each time. Where several nodes take writes, clients with different numbers prefer different
   * ones.
   */
  connectionOf(client: number): ClusterConnection;
  /** The role of the node for reads of the key; null: all replicas are alike. */
  roleOf(node: NodeId, key: string): string | null;
  /** Aborts when the cluster goes down, or its supervisor does. */
  readonly gone: AbortSignal;
  close(): void;
}

/** The greatest age of the snapshot while the cluster changes. */
const everyMs = 200;

/** Follows the snapshots of the cluster. If a role has moved since the latest snapshot, the nodes say so themselves. */
export async function openLiveCluster(cluster: ClusterConnection, isNeeded = true): Promise<LiveCluster> {
  const aborter = new AbortController();
  const gone = new AbortController();
  let latest: Snapshot = await cluster.freshSnapshot();
  const { signal } = aborter;
  // Snapshots of many nodes would delay the messages of programs in the supervisor. Events end with the cluster too.
  const watching = isNeeded
    ? cluster.request('watch', { everyMs }, { signal, onItem: (snapshot) => (latest = snapshot) })
    : cluster.request('events', { after: latest.events, follow: true }, { signal, onItem() {} });
  const onEnd = (): void => gone.abort();
  watching.then(onEnd, onEnd);
  const readRoles = Object.keys(cluster.kind.descriptor.readRoles ?? {});
  return {
    connectionOf(client) {
      let seen = latest;
      let own = preferring(latest, client);
      const snapshot = (): Promise<Snapshot> => {
        if (seen !== latest) [seen, own] = [latest, preferring(latest, client)];
        return Promise.resolve(own);
      };
      return { ...cluster, recentSnapshot: snapshot, freshSnapshot: snapshot };
    },
    roleOf(node, key) {
      const roles = latest.health.shards[shardOf(key, cluster.spec.shards)]?.roles ?? {};
      return readRoles.find((name) => roles[name]?.includes(node)) ?? readRoles.at(-1) ?? null;
    },
    gone: gone.signal,
    close: () => aborter.abort(),
  };
}

/** The snapshot with the nodes, and the writers of each shard, in another order for each client. */
function preferring(snapshot: Snapshot, client: number): Snapshot {
  const { health, nodes } = snapshot;
  if (health.shards.every(({ writers }) => writers.length < 2)) return snapshot;
  const shards = health.shards.map((shard) => ({ ...shard, writers: turned(shard.writers, client) }));
  return { ...snapshot, nodes: turned(nodes, client), health: { ...health, shards } };
}

function turned<T>(items: readonly T[], by: number): readonly T[] {
  const first = by % Math.max(1, items.length);
  return [...items.slice(first), ...items.slice(0, first)];
}
