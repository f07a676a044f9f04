/**
 * A snapshot knows nothing about a silent node: one that runs, but has missed its probe. While the leader is busy with
 * a long statement, `@leader` would match no node. So a command waits for the silent nodes that its decision depends on.
 * `snapshot/silence.ts` says which nodes are silent.
 */
import { describeSilence, listSilentWriters, type NodeView, type Snapshot } from '../../model/snapshot.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { describeLimit } from '../control/errors/facts.ts';
import type { ClusterConnection } from './cluster-connection.ts';
import { waitFor } from './wait-for.ts';

type Probed = Pick<ClusterConnection, 'name' | 'freshSnapshot' | 'timeoutMs' | 'signal' | 'progress'>;

/** For a connection without `--timeout`. */
const defaultWithinMs = 30_000;

/** Returns a fresh snapshot in which `listAwaited` finds no node. Throws `still-silent` when the time is up. */
export async function waitForSilentNodes(
  cluster: Probed,
  listAwaited: (snapshot: Snapshot) => readonly NodeView[] = listSilentWriters,
  withinMs: number = cluster.timeoutMs ?? defaultWithinMs,
): Promise<Snapshot> {
  const findAwaited = (snapshot: Snapshot): NodeView | null => {
    const [node = null] = listAwaited(snapshot);
    if (node !== null) cluster.progress?.(`waiting: ${node.id} ${describeSilence(node)}`);
    return node;
  };
  const options = { signal: cluster.signal, cutoffAtMs: performance.now() + withinMs };
  const { snapshot, missing } = await waitFor(cluster.freshSnapshot, findAwaited, withinMs, options);
  if (missing === null) return snapshot;

  throw new ReplabError('still-silent', {
    cluster: cluster.name,
    node: missing.id,
    ...describeLimit(cluster.timeoutMs ?? Math.round(withinMs)),
    detail: `${missing.id} ${describeSilence(missing)}`,
  });
}

/** The silent nodes that may take writes, such as a busy leader. Empty if each shard has a writer that answers. */
export function listSilentSoleWriters(snapshot: Snapshot): readonly NodeView[] {
  const hasWriters = snapshot.health.shards.every(({ writers }) => writers.length > 0);
  return hasWriters ? [] : listSilentWriters(snapshot);
}
