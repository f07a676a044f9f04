import type { NodeId } from '../../node-id.ts';
import type { MeshNode } from './round.ts';
import type { HeldRevisions, MeshStatus } from './status.ts';

type KeyRevisions = readonly (readonly [key: string, revs: readonly string[]])[];

interface PairProgress {
  readonly applied: number;
  /** The revisions that the node lacked when the other one stood at `written`. */
  readonly awaited: { readonly written: number; readonly revisions: KeyRevisions } | null;
}

/** A node's counts of keys; null while a node has yet to check its data. */
export interface RevisionBacklog {
  /** The keys of which it lacks a revision that another node has. */
  readonly behind: number | null;
  /** The keys of which it has a revision that no other node has. */
  readonly unsent: number | null;
}

/**
 * Gives positions to servers that keep revisions, from their data alone. Their own checkpoints would not do: they lag,
 * they cover only direct sources, and they can outlive the data of a disk.
 */
export class RevisionProgress {
  readonly #pairs = new Map<NodeId, ReadonlyMap<NodeId, PairProgress>>();
  /** The last answer of each node that had read its data. */
  readonly #heard = new Map<NodeId, MeshStatus>();

  /** Takes the answers of a round. */
  measure(answered: readonly MeshNode[]): readonly MeshNode[] {
    for (const node of answered) this.#noteAnswer(node);
    const isKnown = answered.every(({ status }) => status.digest !== null);
    return answered.map(({ id, status }) => {
      const others = answered.filter((other) => other.id !== id);
      const known = this.#pairs.get(id) ?? new Map<NodeId, PairProgress>();
      const pairs = new Map(Array.from(known, ([origin, one]) => [origin, { ...one, awaited: null }]));
      const next = new Map<NodeId, PairProgress>(pairs);
      const lacked = new Set<string>();
      for (const other of isKnown ? others : []) {
        const revisions = listLacking([status], listOffered(other.status, [status]));
        for (const [key] of revisions) lacked.add(key);
        next.set(other.id, advance(known.get(other.id), status, other.status.written, revisions));
      }
      this.#pairs.set(id, next);
      const statuses = others.map((other) => other.status);
      const backlog = isKnown
        ? { behind: lacked.size, unsent: countSoleKeys(status, statuses) }
        : { behind: null, unsent: null };
      const valid = status.digest === null ? [] : [...next];
      const applied = Object.fromEntries(valid.map(([origin, one]) => [origin, one.applied]));
      return { id, status: { ...status, applied }, backlog };
    });
  }

  forget(): void {
    this.#pairs.clear();
    this.#heard.clear();
  }

  /** A node may return with another disk. Its positions stay valid only if it still has the revisions that it had. */
  #noteAnswer({ id, status }: MeshNode): void {
    if (status.digest === null) return;
    const last = this.#heard.get(id);
    if (last !== undefined && countSoleKeys(last, [status]) > 0) this.#pairs.delete(id);
    this.#heard.set(id, status);
  }
}

/** The keys of which a node has a revision that none of the others has. */
export function countSoleKeys(own: MeshStatus, others: readonly MeshStatus[]): number {
  return listLacking(others, listOffered(own, others)).length;
}

/** The position moves when the awaited revisions have arrived. So it also moves while new writes never stop. */
function advance(
  { applied, awaited }: PairProgress = { applied: 0, awaited: null },
  holder: MeshStatus,
  written: number,
  revisions: KeyRevisions,
): PairProgress {
  if (revisions.length === 0) return { applied: written, awaited: null };
  const waits = awaited !== null && listLacking([holder], awaited.revisions).length > 0;
  return {
    applied: Math.min(written - 1, waits ? applied : (awaited?.written ?? applied)),
    awaited: waits ? awaited : { written, revisions },
  };
}

/** The leaves of a node. Equal digests spare the walk. */
function listOffered({ digest, held }: MeshStatus, holders: readonly MeshStatus[]): KeyRevisions {
  return holders.some((one) => one.digest === digest)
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
