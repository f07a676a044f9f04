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
  { item, lagging, signal }: MethodCall<'watch'>,
): Promise<Record<string, never>> {
  const paceMs = Math.min(maxIntervalMs, Math.max(minIntervalMs, everyMs));
  let due = Promise.withResolvers<void>();
  const wake = (): void => due.resolve();
  const ends = [world.sampler.watch(wake), world.events.subscribe(wake)];
  signal.addEventListener('abort', wake, { once: true });
  let sent: string | null = null;
  try {
    while (!signal.aborted) {
      if (!lagging()) {
        const snapshot = await takeSnapshot(world, sent === null);
        if (signal.aborted) break;
        const now = gistOf(snapshot);
        if (now !== sent) item(snapshot);
        sent = now;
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
    for (const end of ends) end();
  }
  return {};
}

/**
 * The parts of a snapshot that count as a change. Left out are values that change in an idle cluster too (traffic of
 * heartbeats, memory, the age of an answer or a comparison) and links without a fault. A new field counts,
 * because the function names only the exceptions.
 */
export function gistOf(snapshot: Snapshot): string {
  const odd = snapshot.links.filter(
    ({ state, faults, held }) => state !== 'ok' || faults.length > 0 || held.forward + held.back > 0,
  );
  return JSON.stringify({
    ...snapshot,
    seq: 0,
    tMs: 0,
    addressConnections: noAddressConnections,
    nodes: snapshot.nodes.map(gistOfNode),
    health: { ...snapshot.health, shards: snapshot.health.shards.map(gistOfShard) },
    links: odd.map((link) => ({ ...link, connections: 0, bytes: 0, frames: 0 })),
  } satisfies Snapshot);
}

function gistOfShard(shard: ShardHealth): ShardHealth {
  const ageless = Object.entries(shard.compared ?? {}).map(
    ([id, one]) => [id, { ...one, ageMs: 0 }] as const,
  );
  return { ...shard, compared: Object.fromEntries(ageless) };
}

function gistOfNode(node: NodeView): NodeView {
  // While a running node does not answer, each second of silence counts as a change.
  const silentS = node.state === 'running' ? Math.floor(node.busyMs / 1000) : 0;
  return { ...node, seenMs: 0, memory: 0, busyMs: silentS, replicas: node.replicas.slice(1) };
}
