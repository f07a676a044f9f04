/**
 * `load --heal`: between the clients and the final reads, all faults end and all nodes return. A node that is down may have the
 * only copy of a write, so without this step it is often not known what is lost.
 */
import { longestRoundTripMs } from '../../model/regions.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import type { ClusterConnection } from '../client/cluster-connection.ts';
import { waitFor } from '../client/wait-for.ts';

/** After the links are healed, the messages that they held back get this time, and a round trip, to arrive. */
const inFlightMs = 1000;

/** Ends all faults, and starts and resumes all nodes. */
export async function healAll(cluster: ClusterConnection, options?: { signal: AbortSignal }): Promise<void> {
  await cluster.request('heal', { ids: null }, options);
  const { nodes } = await cluster.request('snapshot', { fresh: false }, options);
  for (const action of ['start', 'resume'] as const)
    await cluster.request('node', { action, nodes: nodes.map(({ id }) => id) }, options);
}

/**
 * Whether all nodes come to have the same data within `withinMs`. The wait ends early if only a `repair` could achieve that.
 * Null: a node is not back yet, as while a server is rebuilt from a dump, so its data are not known.
 */
export async function awaitConvergence(
  cluster: ClusterConnection,
  withinMs: number,
  mustEnd: () => boolean,
): Promise<boolean | null> {
  const arrivedMs = performance.now() + inFlightMs + longestRoundTripMs(cluster.spec.regions);
  const needsManualRepair = (snapshot: Snapshot): boolean =>
    performance.now() > arrivedMs &&
    snapshot.options['anti-entropy'] === 'off' &&
    areAllBack(snapshot) &&
    cluster.kind.rules.needsRepair?.(snapshot) === true;
  const findMissing = (snapshot: Snapshot): string | null =>
    isConverged(snapshot) || needsManualRepair(snapshot) || mustEnd() ? null : 'the nodes differ';
  const { snapshot } = await waitFor(cluster.freshSnapshot, findMissing, withinMs);
  return areAllBack(snapshot) ? isConverged(snapshot) : null;
}

function areAllBack({ nodes }: Snapshot): boolean {
  return nodes.every(({ role }) => role !== null);
}

function isConverged(snapshot: Snapshot): boolean {
  return areAllBack(snapshot) && snapshot.health.shards.every(({ difference }) => !difference);
}
