/**
 * A leaderless cluster has no log, so no node knows how many writes it lacks. The supervisor finds a lower bound for each
 * node that answers. For one that is cut off or down, the screen adds an estimate, because each node counts the writes
 * that it has made: if n1 is cut off, and n2 and n3 make 200 writes each meanwhile, then n1 has missed about 400.
 */
import type { Connectivity } from '../../faults/connectivity.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ModePicture } from '../../replication/status/mode-picture.ts';
import type { WriteHistory } from './write-history.ts';

export interface MissedWrites {
  /** Null if it is not known, as on an engine that does not count the writes of each node. */
  readonly count: number | null;
  /** The screen's own estimate; null if `count` is only the supervisor's lower bound. */
  readonly estimate: number | null;
  /** When the screen first saw the node stale, cut off or down. */
  readonly sinceMs: number;
}

/** Adds the writes of the newest sample. A node is left out if all others reach it, and it is not stale. */
export function countMissed(
  before: ReadonlyMap<NodeId, MissedWrites>,
  { nodes, options, tMs }: Snapshot,
  picture: ModePicture,
  wires: Connectivity,
  writes: WriteHistory,
): ReadonlyMap<NodeId, MissedWrites> {
  const { ends } = writes.at(-1)!;
  const earlier = writes.at(-2)?.ends ?? ends;
  const isCounted = Object.keys(ends).length > 0;
  const ids = nodes.map(({ id }) => id);
  const shareOfKeys = picture.measureShareOfKeys?.(options, ids) ?? 1;

  const missed = new Map<NodeId, MissedWrites>();
  for (const node of nodes) {
    const last = before.get(node.id);
    const sinceMs = last?.sinceMs ?? tMs;
    const lowerBound = node.role === null ? undefined : picture.sketch({ ...node }, options).lag?.amount;
    // A node that misses one probe must not lose its count.
    const isAbsent = node.state !== 'running' || (node.role === null && last !== undefined);
    const cutOff = ids.filter((id) => id !== node.id && (isAbsent || wires.cutBy(id, node.id).length > 0));

    if (cutOff.length > 0 && isCounted) {
      let estimate = last?.estimate ?? last?.count ?? 0;
      for (const origin of cutOff)
        estimate += shareOfKeys * Math.max(0, (ends[origin] ?? 0) - (earlier[origin] ?? Infinity));
      missed.set(node.id, { count: Math.max(estimate, lowerBound ?? 0), estimate, sinceMs });
    } else if (cutOff.length > 0 || lowerBound !== undefined) {
      // A lower bound of 0 says nothing about the number.
      const count = (isAbsent ? last?.count : lowerBound) ?? 0;
      missed.set(node.id, { count: count === 0 ? null : count, estimate: null, sinceMs });
    }
  }
  return missed;
}

/** 0 for a node that has missed nothing; null if the number is not known. */
export function roundMissed(missed: MissedWrites | undefined): number | null {
  if (missed === undefined) return 0;
  return missed.count === null ? null : Math.round(missed.count);
}
