/**
 * A leaderless cluster has no log, so no node knows how many writes it lacks. But each node counts the writes that it
 * has made. If n1 is cut off, and n2 and n3 make 200 writes each meanwhile, then n1 has missed about 400.
 */
import type { Connectivity } from '../../faults/connectivity.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { WriteHistory } from './write-history.ts';

export interface MissedWrites {
  /** Null if the engine does not count the writes of each node. */
  readonly count: number | null;
  /** When the screen first saw the node cut off or down. */
  readonly sinceMs: number;
}

/** Adds the writes of the newest sample. A node is left out once all others reach it, although it may still lack them. */
export function countMissed(
  before: ReadonlyMap<NodeId, MissedWrites>,
  { nodes, options, tMs }: Snapshot,
  wires: Connectivity,
  writes: WriteHistory,
): ReadonlyMap<NodeId, MissedWrites> {
  const { ends } = writes.at(-1)!;
  const earlier = writes.at(-2)?.ends ?? ends;
  const isCounted = Object.keys(ends).length > 0;
  const shareOfKeys = Math.min(1, Number(options['n'] ?? nodes.length) / nodes.length);
  const missed = new Map<NodeId, MissedWrites>();
  for (const { id, state } of nodes) {
    const isDown = state !== 'running';
    const cutOff = nodes.filter(
      (other) => other.id !== id && (isDown || wires.cutBy(other.id, id).length > 0),
    );
    if (cutOff.length === 0) continue;
    let count = before.get(id)?.count ?? 0;
    for (const { id: origin } of cutOff)
      count += shareOfKeys * Math.max(0, (ends[origin] ?? 0) - (earlier[origin] ?? Infinity));
    missed.set(id, { count: isCounted ? count : null, sinceMs: before.get(id)?.sinceMs ?? tMs });
  }
  return missed;
}

/** 0 for a node that all others reach; null if the number is not known. */
export function roundMissed(missed: MissedWrites | undefined): number | null {
  if (missed === undefined) return 0;
  return missed.count === null ? null : Math.round(missed.count);
}
