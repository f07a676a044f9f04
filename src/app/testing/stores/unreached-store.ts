/**
 * Tells whether a server that has failed to start has reached its stores. One that reads `DB_HOST` instead of `DATABASE_URL`
 * tries another database, and its own error, such as ECONNREFUSED, does not show that.
 *
 * The proxy cannot tell its clients apart. So only silence proves something: any client, also `--ready` or a probe, may be the server.
 */
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import type { Engine } from '../../../cluster/servers/kind.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import { capitalize } from '../../../lib/text.ts';
import { countOpened } from '../../../model/address.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { adviseOnConnecting } from '../../commands/shared/program/connection-advice.ts';

export interface WatchedStore {
  /** Null if replab does not run the database. */
  readonly engine: Engine | null;
  /** Whether the program has reached the database since the start of its server. */
  hasConnected(): Promise<boolean>;
}

export interface UnreachedStore {
  /** Such as `cluster`, or with two stores `Redis cluster`. */
  readonly name: string;
  readonly advice: string;
}

/** Grows whenever a client reaches the cluster. Bytes count too, because a pooler may use an older connection. */
export function measureTraffic({ addressConnections, links }: Snapshot, nodes: readonly string[]): number {
  const toNodes = links.filter(({ from, to }) => from === 'client' && nodes.includes(to));
  return countOpened(addressConnections!) + toNodes.reduce((sum, { bytes }) => sum + bytes, 0);
}

/** Call this just before the server starts, so that the connections of `--init` and `--setup` do not count. */
export async function watchCluster(cluster: ClusterConnection): Promise<WatchedStore> {
  const measure = async (): Promise<number> =>
    measureTraffic(await cluster.recentSnapshot(), cluster.spec.nodes);
  const before = await measure();
  return { engine: cluster.kind.engine, hasConnected: async () => (await measure()) !== before };
}

/** The first store that is known to have had no client. A cluster that does not answer proves nothing. */
export async function findUnreached(stores: readonly WatchedStore[]): Promise<UnreachedStore | null> {
  const isReached = await awaitAll(stores.map((store) => store.hasConnected().catch(() => true)));
  if (!isReached.includes(false)) return null;

  const { engine } = stores[isReached.indexOf(false)]!;
  const title = stores.length > 1 ? `${engine!.title} ` : '';
  return {
    name: engine === null ? 'proxy' : `${title}cluster`,
    advice: `${capitalize(adviseOnConnecting(engine))}.`,
  };
}
