/**
 * Derives replication positions for servers that keep a tree of revisions for each key, as CouchDB does. Their own
 * checkpoints would not do: they lag, they cover only direct sources, and they can outlive the data of a disk.
 *
 * So positions come from the data. Suppose that n1 has stored 10 writes, and n2 lacks two of n1's revisions. Once n2 has
 * those two, by whatever path, it has reached n1's position 10, even if n1 has written more in the meantime.
 */
import type { NodeId } from '../../node-id.ts';
import type { MeshNode } from './round.ts';
import type { HeldRevisions, MeshStatus } from './status.ts';

type KeyRevisions = readonly (readonly [key: string, revs: readonly string[]])[];

/** How far one node has come in the writes of another one. `applied` is the position that it has reached. */
interface PairProgress {
  readonly applied: number;
  /** The revisions that the node lacked when the other one stood at `written`. */
  readonly awaited: { readonly written: number; readonly revisions: KeyRevisions } | null;
}

/** A node's counts of keys; null while a node has yet to check its data. */
export interface RevisionBacklog {
  /** The keys of which another responding node has a revision that is neither a leaf nor an ancestor here. */
  readonly behind: number | null;
  /** The keys of which it has a revision that no other node has. */
  readonly unsent: number | null;
}

export class RevisionProgress {
  /** For each node, its progress in the writes of each other node. */
  readonly #pairs = new Map<NodeId, ReadonlyMap<NodeId, PairProgress>>();
  /** The last answer of each node that had read its data. */
  readonly #lastStatuses = new Map<NodeId, MeshStatus>();

  /** Takes the responses to a round of probes, and returns them with their positions (`applied`) and backlogs. */
  measure(answered: readonly MeshNode[]): readonly MeshNode[] {
    for (const node of answered) this.#noteAnswer(node);
    return answered.map((node) => this.#measureNode(node, answered));
  }

  #measureNode({ id, status }: MeshNode, answered: readonly MeshNode[]): MeshNode {
    const others = answered.filter((other) => other.id !== id);
    const allHaveDigests = answered.every((node) => node.status.digest !== null);

    // A pair that cannot be compared in this round keeps its position, but no longer awaits revisions.
    const before = this.#pairs.get(id) ?? new Map<NodeId, PairProgress>();
    const after = new Map<NodeId, PairProgress>();
    for (const [origin, { applied }] of before) after.set(origin, { applied, awaited: null });

    const lackedKeys = new Set<string>();
    for (const other of allHaveDigests ? others : []) {
      const revisions = listLacking([status], listLeaves(other.status, [status]));
      for (const [key] of revisions) lackedKeys.add(key);
      after.set(other.id, advance(before.get(other.id), status, other.status.written, revisions));
    }
    this.#pairs.set(id, after);

    const statuses = others.map((other) => other.status);
    const backlog = allHaveDigests
      ? { behind: lackedKeys.size, unsent: countSoleKeys(status, statuses) }
      : { behind: null, unsent: null };
    const valid = status.digest === null ? [] : [...after];
    const applied = Object.fromEntries(valid.map(([origin, progress]) => [origin, progress.applied]));
    return { id, status: { ...status, applied }, backlog };
  }

  forget(): void {
    this.#pairs.clear();
    this.#lastStatuses.clear();
  }

  /** A node may return with another disk. Its positions stay valid only if it still has the revisions that it had. */
  #noteAnswer({ id, status }: MeshNode): void {
    if (status.digest === null) return;
    const last = this.#lastStatuses.get(id);
    if (last !== undefined && countSoleKeys(last, [status]) > 0) this.#pairs.delete(id);
    this.#lastStatuses.set(id, status);
  }
}

/** The keys of which a node has a revision that none of the others has. */
export function countSoleKeys(status: MeshStatus, others: readonly MeshStatus[]): number {
  return listLacking(others, listLeaves(status, others)).length;
}

/**
 * The progress of `holder`, which now lacks `revisions` of a node at position `written`. It advances whenever the
 * revisions that were awaited earlier have arrived, so it also advances under a load that never lets it catch up.
 */
function advance(
  { applied, awaited }: PairProgress = { applied: 0, awaited: null },
  holder: MeshStatus,
  written: number,
  revisions: KeyRevisions,
): PairProgress {
  if (revisions.length === 0) return { applied: written, awaited: null };
  const isStillWaiting = awaited !== null && listLacking([holder], awaited.revisions).length > 0;
  const reached = isStillWaiting ? applied : (awaited?.written ?? applied);
  // The node lacks something, so it cannot be at the other one's newest position.
  return {
    applied: Math.min(written - 1, reached),
    awaited: isStillWaiting ? awaited : { written, revisions },
  };
}

/** The newest revisions of each key at a node; none if one of the holders has the same digest, and so lacks nothing. */
function listLeaves({ digest, held }: MeshStatus, holders: readonly MeshStatus[]): KeyRevisions {
  return holders.some((holder) => holder.digest === digest)
    ? []
    : Array.from(held!.keys, ([key, { revs }]) => [key, revs]);
}

/** The keys with a revision that none of the holders has, neither as a leaf nor as an ancestor of one. */
function listLacking(holders: readonly MeshStatus[], wanted: KeyRevisions): KeyRevisions {
  const has = ({ keys }: HeldRevisions, key: string, rev: string): boolean =>
    keys.get(key)?.revs.includes(rev) === true || keys.get(key)?.replaces.includes(rev) === true;
  return wanted.filter(([key, revs]) =>
    revs.some((rev) => !holders.some(({ held }) => has(held!, key, rev))),
  );
}
