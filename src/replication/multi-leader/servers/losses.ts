/**
 * Remembers the losses after which real servers look healthy again. If n1 dies with 3 transactions that no other node
 * has, and returns with an empty disk, all nodes soon have the same data, and yet at least 3 transactions are lost.
 */
import { count } from '../../../lib/text.ts';
import type { DiskId, NodeId } from '../../node-id.ts';
import { formatDistance } from '../../status/distance.ts';
import type { HealthNote, SeenNode } from '../../status/observer.ts';
import type { MeshStatus } from './status.ts';

export class MeshLosses {
  readonly #unit: string;
  /** The disk with which each node last answered, and how much of it no other node turned out to have. */
  readonly #disks = new Map<NodeId, { readonly disk: DiskId; sole: number }>();
  /** `skipped` is the largest count of one node, because several nodes may skip the same update. */
  #known = { wiped: 0, skipped: 0 };

  constructor(unit: string) {
    this.#unit = unit;
  }

  report(
    nodes: readonly SeenNode<MeshStatus>[],
    soleCopies: Readonly<Record<NodeId, number>>,
  ): readonly HealthNote[] {
    const silent = nodes.filter(({ replicas }) => replicas === null);
    for (const { id, disk, replicas } of nodes) {
      const last = this.#disks.get(id);
      if (replicas === null) {
        // A second silent node might have a copy.
        if (last !== undefined && silent.length === 1) last.sole = soleCopies[id] ?? last.sole;
        continue;
      }
      if (last !== undefined && last.disk !== disk) this.#known.wiped += last.sole;
      this.#disks.set(id, { disk, sole: 0 });
      this.#known.skipped = Math.max(this.#known.skipped, replicas[0]!.skippedUpdates ?? 0);
    }

    const { wiped, skipped } = this.#known;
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
    return notes;
  }

  dump(): unknown {
    return this.#known;
  }

  load(dumped: unknown): void {
    this.#known = dumped as { wiped: number; skipped: number };
  }

  forget(): void {
    this.#disks.clear();
    this.#known = { wiped: 0, skipped: 0 };
  }
}
