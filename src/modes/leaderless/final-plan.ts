/** The end of a load without a leader, as far as it is the same on the built-in nodes and on database servers. */
import type { ClusterConnection } from '../../cluster/client/cluster-connection.ts';
import type { FinalPlan } from '../../cluster/client/load-rules.ts';
import { ReplabError } from '../../cluster/control/errors/errors.ts';
import { hasFaultBesidesTraps } from '../../faults/trap.ts';
import { someOf } from '../../lib/text.ts';
import type { NodeView, Snapshot } from '../../model/snapshot.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { FinalPage } from '../../verify/history/value.ts';

interface ReadReplicas {
  /** The nodes that could be read. */
  readonly nodes: readonly NodeId[];
  /** Null stands for the joined contents of these nodes. */
  pageAt(node: NodeId | null): FinalPage;
}

/**
 * Decides which final values are known. Every acknowledged write is on `copies` disks, so that many silent nodes may hide
 * one, and then no value is final. If replicas differ although nothing keeps them apart any more, their values are shown
 * as they are. Otherwise the replicas may still come to agree, so only their joined contents are final.
 */
export function planReplicaFinals(
  { nodes, faults, health }: Snapshot,
  copies: number,
  readReplicas: (answering: readonly NodeView[], prefix: string) => Promise<ReadReplicas>,
): FinalPlan {
  const answering = nodes.filter(({ state, role }) => state === 'running' && role !== null);
  const silent = nodes.flatMap((node) => (answering.includes(node) ? [] : [node.id]));
  if (silent.length >= copies)
    return {
      readings: [],
      doubt: `${someOf(silent)} did not answer, and may have writes that no other node has`,
    };
  const doubt = health.shards[0]!.difference || null;
  const isOver = !hasFaultBesidesTraps(faults) && silent.length === 0;
  const shown = doubt === null || isOver ? answering.map(({ id }) => id) : [null];
  const read = async (prefix: string): Promise<readonly (FinalPage | null)[]> => {
    const found = await readReplicas(answering, prefix);
    const isKnown = nodes.length - found.nodes.length < copies;
    return shown.map((id) =>
      isKnown && (id === null || found.nodes.includes(id)) ? found.pageAt(id) : null,
    );
  };
  return { doubt, readings: [{ nodes: shown, read }] };
}

/** True if the repair has compared all replicas, and `before` shows no fault that could hold back a write. */
export async function repairAll(cluster: ClusterConnection, before: Snapshot): Promise<boolean> {
  try {
    const { skipped } = await cluster.request('repair', { nodes: [] });
    return !hasFaultBesidesTraps(before.faults) && skipped.length === 0;
  } catch (error) {
    if (error instanceof ReplabError && error.code !== 'internal') return false;
    throw error;
  }
}
