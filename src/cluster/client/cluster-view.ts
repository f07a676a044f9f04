/**
 * Questions that a client asks of a snapshot, the last known status of the cluster: which nodes to ask, in which order, at
 * which address. Each region has its own links through the proxy, so a client at the endpoint `client@eu` reaches n2 at
 * another port than one at `client@us`.
 */
import { clientAt, regionOfClient, type ClientEndpoint } from '../../model/link-endpoint.ts';
import { regionNames } from '../../model/regions.ts';
import { ofShard } from '../../model/shard-view.ts';
import type { NodeView, Snapshot } from '../../model/snapshot.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { isNodeId, type NodeId } from '../../replication/node-id.ts';
import type { ClusterConnection } from './cluster-connection.ts';
import { snapshotToSelect, namesShard } from './selectors.ts';

/** A node, and the address at which a client reaches it: a link of the proxy, so that faults affect the client too. */
export interface ClientTarget {
  readonly node: NodeId;
  readonly address: string;
  /** See `Endpoint.asApp`. */
  readonly asApp?: boolean;
}

/** The address at which a client at `endpoint` reaches the node. Null: the node has no address there. */
export function targetIn({ nodes }: Snapshot, node: NodeId, endpoint: ClientEndpoint): ClientTarget | null {
  const view = nodes.find(({ id }) => id === node);
  const address = view === undefined ? null : addressAt(view, endpoint);
  return address === null ? null : { node, address };
}

/** The client endpoint in a region, or beside the nodes (null). `no-such-region` if the cluster does not have it. */
export function endpointIn(
  { name, spec }: Pick<ClusterConnection, 'name' | 'spec'>,
  region: string | null,
): ClientEndpoint {
  const names = regionNames(spec.regions);
  if (region === null || names.includes(region)) return clientAt(region);
  throw new ReplabError('no-such-region', {
    cluster: name,
    region,
    regions: names.join(', '),
    mode: spec.mode,
  });
}

/** A selector such as `@leader` needs a fresh snapshot, because roles change. For a name such as `n2`, the last one will do. */
export function snapshotFor(selector: string, cluster: ClusterConnection): Promise<Snapshot> {
  return isNodeId(selector) ? cluster.recentSnapshot() : snapshotToSelect([selector], cluster);
}

/** Narrows the snapshot to the key's shard, so that `@leader` means its leader, unless the selector names a shard: `@leader:0`. */
export function shardFor(selector: string, snapshot: Snapshot, shard: number): Snapshot {
  return namesShard(selector) ? snapshot : ofShard(snapshot, shard);
}

/**
 * Sorts nodes by the distance of their regions, the nearest first, and by number at the same distance. Faults do not
 * count: a slow line does not move a region, and the same command uses the same node.
 */
export function byDistance({ links }: Snapshot, endpoint: ClientEndpoint): (a: NodeId, b: NodeId) => number {
  const latency = new Map(
    links.filter(({ from }) => from === endpoint).map((link) => [link.to, link.latencyMs]),
  );
  const latencyTo = (node: NodeId): number => latency.get(node) ?? Infinity;
  return (a, b) => (latencyTo(a) === latencyTo(b) ? 0 : latencyTo(a) - latencyTo(b));
}

/** Puts these nodes first, and keeps the order otherwise. */
export function byPreference(preferred: readonly NodeId[]): (a: NodeId, b: NodeId) => number {
  return (a, b) => Number(preferred.includes(b)) - Number(preferred.includes(a));
}

/**
 * The nodes that answered the last probe, or else all that run. The nodes share a disk, so one slow fsync can make
 * them all miss a probe, although they would still respond within a client's longer time limit.
 */
export function nodesToAsk({ nodes }: Snapshot): readonly NodeView[] {
  const answering = nodes.filter(({ role }) => role !== null);
  return answering.length > 0 ? answering : nodes.filter(({ state }) => state === 'running');
}

export function isDown({ state }: Pick<NodeView, 'state'>): boolean {
  return state === 'killed' || state === 'stopped';
}

function addressAt({ address }: NodeView, endpoint: ClientEndpoint): string | null {
  const region = regionOfClient(endpoint);
  if (region === null) return address.client;
  return Object.hasOwn(address.clientAt, region) ? address.clientAt[region]! : null;
}
