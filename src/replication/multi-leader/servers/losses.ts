/**
 * Remembers the losses after which real servers look healthy again. If n1 dies with 3 transactions that no other node
 * has, and returns with an empty disk, all nodes soon have the same data, and yet at least 3 transactions are lost.
 */
import { count } from '../../../lib/text.ts';
import { Deletions, type DumpedDeletions } from '../../causality/deletions.ts';
import type { DiskId, NodeId } from '../../node-id.ts';
import { formatDistance } from '../../status/distance.ts';
import type { HealthNote, SeenNode } from '../../status/observer.ts';
import { describeWipedLeaders } from '../sole-copies.ts';
import { Overwrites, type RememberedOverwrites } from './overwrites.ts';
import type { MeshStatus } from './status.ts';

/** What `dump` saves. */
interface RememberedLosses extends RememberedOverwrites {
  readonly deletions?: DumpedDeletions;
  /** The nodes that have lost a disk. */
  wipedNodes?: readonly NodeId[];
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
  #overwrites = new Overwrites();
  #deletions = new Deletions();
  #remembered: RememberedLosses = { wiped: 0, skipped: 0 };

  constructor(unit: string) {
    this.#unit = unit;
  }

  get overwrites(): Overwrites {
    return this.#overwrites;
  }

  get deletions(): Deletions {
    return this.#deletions;
  }

  /** True while no update can have been overwritten or skipped. */
  get keepsAllUpdates(): boolean {
    return this.#overwrites.isRuledOut && this.#remembered.skipped === 0;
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
      if (last !== undefined && last.disk !== disk) {
        this.#remembered.wiped += last.sole;
        this.#remembered.wipedNodes = [...new Set(this.#remembered.wipedNodes).add(id)];
      }
      this.#disks.set(id, { disk, sole: 0 });
      this.#remembered.skipped = Math.max(this.#remembered.skipped, replicas[0]!.skippedUpdates ?? 0);
    }

    const { wiped, skipped, wipedNodes = [] } = this.#remembered;
    const notes: HealthNote[] = [];
    if (wiped > 0)
      notes.push({
        text: `a wiped disk has lost at least ${formatDistance(wiped, this.#unit)}`,
        topic: 'lost-writes',
      });
    else notes.push(...describeWipedLeaders(wipedNodes));
    // This need not be a loss: with three nodes, a deletion can overtake the update that it follows.
    if (skipped > 0)
      notes.push({
        text: `a node has skipped ${count(skipped, 'update')} of a missing row`,
        topic: 'writes-at-risk',
      });
    return [...notes, ...this.#overwrites.listNotes(), ...this.#deletions.listNotes()];
  }

  dump(): unknown {
    return { ...this.#remembered, ...this.#overwrites.dump(), deletions: [...this.#deletions.verdicts] };
  }

  load(dumped: unknown): void {
    this.#remembered = dumped as RememberedLosses;
    this.#overwrites = new Overwrites(this.#remembered);
    this.#deletions.merge(new Map(this.#remembered.deletions));
  }

  forget(): void {
    this.#disks.clear();
    this.#overwrites = new Overwrites();
    this.#deletions = new Deletions();
    this.#remembered = { wiped: 0, skipped: 0 };
  }
}
