/**
 * Remembers the losses after which real servers look healthy again. If n1 dies with 3 transactions that no other node
 * has, and returns with an empty disk, all nodes soon have the same data, and yet at least 3 transactions are lost.
 */
import { count, joinWithAnd } from '../../../lib/text.ts';
import { compareNodes, type DiskId, type NodeId } from '../../node-id.ts';
import { formatDistance } from '../../status/distance.ts';
import type { HealthNote, SeenNode } from '../../status/observer.ts';
import type { MeshStatus } from './status.ts';

/** What `dump` saves. */
interface RememberedLosses {
  /** The nodes that took concurrent writes: see `noteConcurrentWrites`. */
  apart?: readonly NodeId[];
  /** The writes that were lost with wiped disks, in the engine's unit. */
  wiped: number;
  /** Updates skipped because their row was missing. The maximum over the nodes, as several may skip the same one. */
  skipped: number;
}

/** A *mesh* is a cluster of database servers that all take writes. */
export class MeshLosses {
  readonly #unit: string;
  /**
   * The disk with which each node last answered. `sole`: how much of its data the others lacked while it was silent.
   */
  readonly #disks = new Map<NodeId, { readonly disk: DiskId; sole: number }>();
  readonly #lastStatuses = new Map<NodeId, MeshStatus>();
  /** The digest that all nodes last had in common. */
  #commonDigest: string | null = null;
  #remembered: RememberedLosses = { wiped: 0, skipped: 0 };

  constructor(unit: string) {
    this.#unit = unit;
  }

  /**
   * Notes the nodes that may have overwritten each other's updates. Two nodes took concurrent writes if each lacks a
   * write of the other. Under load that is nearly always so for a moment, so it counts only if one of them is lagging
   * or down. An engine whose positions are bytes also advances them without writes, so there the digests of both nodes
   * must also have changed since all nodes were last equal.
   */
  noteConcurrentWrites(nodes: readonly SeenNode<MeshStatus>[], lagging: readonly (NodeId | null)[]): void {
    for (const { id, replicas } of nodes) if (replicas !== null) this.#lastStatuses.set(id, replicas[0]!);
    const isBehind = (node: NodeId, origin: NodeId): boolean =>
      node !== origin &&
      (this.#lastStatuses.get(node)?.applied[origin] ?? 0) < (this.#lastStatuses.get(origin)?.written ?? 0);

    // Equal digests alone are not enough: both sides of a cut may have made the same update.
    const [digest = null, ...others] = nodes.map(({ replicas }) => replicas?.[0]!.digest ?? null);
    const isCaughtUp = nodes.every(({ id }) => nodes.every((origin) => !isBehind(id, origin.id)));
    if (isCaughtUp && digest !== null && others.every((other) => other === digest))
      this.#commonDigest = digest;

    const mayHaveWritten = (node: NodeId): boolean =>
      this.#unit !== 'byte' ||
      (this.#commonDigest !== null && this.#lastStatuses.get(node)?.digest !== this.#commonDigest);
    const lacks = (node: NodeId, origin: NodeId): boolean => isBehind(node, origin) && mayHaveWritten(origin);

    const apart = new Set(this.#remembered.apart);
    for (const { id, state } of nodes) {
      if (state === 'running' && !lagging.includes(id)) continue;
      for (const { id: other, replicas } of nodes)
        if (other !== id && replicas !== null && lacks(id, other) && lacks(other, id))
          apart.add(id).add(other);
    }
    this.#remembered.apart = [...apart].toSorted(compareNodes);
  }

  /** `soleCopies` has, for each node, how much of its data no other running node has. */
  report(
    nodes: readonly SeenNode<MeshStatus>[],
    soleCopies: Readonly<Record<NodeId, number>>,
  ): readonly HealthNote[] {
    const silent = nodes.filter(({ replicas }) => replicas === null);
    for (const { id, disk, replicas } of nodes) {
      const last = this.#disks.get(id);
      if (replicas === null) {
        // The amount is certain only if all other nodes answer, because a second silent node might have a copy.
        if (last !== undefined && silent.length === 1) last.sole = soleCopies[id] ?? last.sole;
        continue;
      }
      if (last !== undefined && last.disk !== disk) this.#remembered.wiped += last.sole;
      this.#disks.set(id, { disk, sole: 0 });
      this.#remembered.skipped = Math.max(this.#remembered.skipped, replicas[0]!.skippedUpdates ?? 0);
    }

    const { wiped, skipped, apart = [] } = this.#remembered;
    const notes: HealthNote[] = [];
    if (wiped > 0)
      notes.push({
        text: `a wiped disk has lost at least ${formatDistance(wiped, this.#unit)}`,
        topic: 'lost-writes',
      });
    // This need not be a loss: with three nodes, a deletion can overtake the update that it follows.
    if (skipped > 0)
      notes.push({
        text: `a node has skipped ${count(skipped, 'update')} of a missing row`,
        topic: 'writes-at-risk',
      });
    const brief = `${joinWithAnd(apart)} may have overwritten each other's writes`;
    if (apart.length > 0)
      notes.push({
        text: `${brief}: their data changed while replication was interrupted, and this engine counts no overwritten updates`,
        topic: 'writes-at-risk',
        brief,
      });
    return notes;
  }

  dump(): unknown {
    return this.#remembered;
  }

  load(dumped: unknown): void {
    this.#remembered = dumped as RememberedLosses;
  }

  forget(): void {
    this.#disks.clear();
    this.#lastStatuses.clear();
    this.#commonDigest = null;
    this.#remembered = { wiped: 0, skipped: 0 };
  }
}
