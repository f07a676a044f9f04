import { setTimeout as wait } from 'node:timers/promises';
import type { NodeView, ShardHealth, Snapshot } from '../../../model/snapshot.ts';
import type { MethodCall } from '../../control/server.ts';
import { takeSnapshot, type StatusDependencies } from './status.ts';
import { noAddressConnections } from '../../../model/address.ts';

/** The shortest interval. People cannot see more, and a number from the socket must not keep the supervisor busy. */
const minIntervalMs = 50;
const maxIntervalMs = 60_000;

/**
 * Sends a snapshot at once, and another one when something has changed. It looks for changes after each round of the
 * sampler and after each event, but at most every `everyMs`. A client that has not read the last snapshot gets no
 * others until it has; then it gets the newest.
 */
export async function watchCluster(
  world: StatusDependencies,
  everyMs: number,
  { item, lagging: hasUnreadSnapshot, signal }: MethodCall<'watch'>,
): Promise<Record<string, never>> {
  const paceMs = Math.min(maxIntervalMs, Math.max(minIntervalMs, everyMs));
  let due = Promise.withResolvers<void>();
  const wake = (): void => due.resolve();
  const unsubscribes = [world.sampler.watch(wake), world.events.subscribe(wake)];
  signal.addEventListener('abort', wake, { once: true });
  let sentGist: string | null = null;
  try {
    while (!signal.aborted) {
      if (!hasUnreadSnapshot()) {
        const snapshot = await takeSnapshot(world, sentGist === null);
        if (signal.aborted) break;
        const gist = gistOf(snapshot);
        if (gist !== sentGist) item(snapshot);
        sentGist = gist;
      }
      // If the signal aborts, the wait rejects, and the loop ends.
      await wait(paceMs, undefined, { signal }).catch(() => {});
      if (!signal.aborted) await due.promise;
      due = Promise.withResolvers();
    }
  } catch (error) {
    // When the cluster goes down, the proxy ends before the control connections do.
    if (world.phase() !== 'stopping') throw error;
  } finally {
    for (const unsubscribe of unsubscribes) unsubscribe();
  }
  return {};
}

/**
 * The gist of a snapshot: a text that differs between two snapshots only if something has changed that matters. It leaves
 * out values that change in an idle cluster too (traffic of heartbeats, memory, the age of a reply or a comparison), and
 * links without a fault. A new field counts as a change, because this function names only the exceptions.
 */
export function gistOf(snapshot: Snapshot): string {
  const disturbedLinks = snapshot.links.filter(
    ({ state, faults, held }) => state !== 'ok' || faults.length > 0 || held.forward + held.back > 0,
  );
  return JSON.stringify({
    ...snapshot,
    seq: 0,
    tMs: 0,
    addressConnections: noAddressConnections,
    nodes: snapshot.nodes.map(gistOfNode),
    health: { ...snapshot.health, shards: snapshot.health.shards.map(gistOfShard) },
    links: disturbedLinks.map((link) => ({ ...link, connections: 0, bytes: 0, frames: 0 })),
  } satisfies Snapshot);
}

function gistOfShard(shard: ShardHealth): ShardHealth {
  const ageless = Object.entries(shard.compared ?? {}).map(
    ([id, comparison]) => [id, { ...comparison, ageMs: 0 }] as const,
  );
  return { ...shard, compared: Object.fromEntries(ageless) };
}

function gistOfNode(node: NodeView): NodeView {
  // While a running node does not answer, each second of silence counts as a change.
  const silentS = node.state === 'running' ? Math.floor(node.busyMs / 1000) : 0;
  // The fields of the first replica are also fields of the node itself.
  return { ...node, seenMs: 0, memory: 0, busyMs: silentS, replicas: node.replicas.slice(1) };
}
