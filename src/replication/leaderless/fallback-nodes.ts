/**
 * Chooses the fallback nodes of one read or write in a sloppy quorum. If a key is on n1, n2 and n3, and n2 is suspected to
 * be down, the next unsuspected node in the key's ranking, such as n4, takes part in n2's place. A `StandIn` is such a pair:
 * `{ node: 'n4', home: 'n2' }`. A fallback node replaces only one replica, so that no disk counts twice.
 */
import type { NodeId } from '../node-id.ts';
import type { StandIn } from '../requests/request.ts';
import type { LeaderlessParts } from './parts.ts';
import type { Task } from './task.ts';

export class FallbackNodes {
  readonly #parts: LeaderlessParts;
  readonly #task: Task;
  readonly #chosen: StandIn[] = [];
  readonly #responded: NodeId[] = [];

  constructor(parts: LeaderlessParts, task: Task) {
    this.#parts = parts;
    this.#task = task;
  }

  /** The fallback nodes that have yet to respond, and are not suspected. */
  get awaited(): readonly StandIn[] {
    return this.#chosen.filter(
      ({ node }) => !this.#responded.includes(node) && !this.#parts.detector.isSuspected(node),
    );
  }

  /** The fallback nodes that have responded. The reply to a client names them apart from the replicas. */
  get outcomeField(): { readonly standIns?: readonly StandIn[] } {
    if (this.#responded.length === 0) return {};
    return { standIns: this.#chosen.filter(({ node }) => this.#responded.includes(node)) };
  }

  /** Finds a fallback node for each suspected replica that needs one: in the same region, if `n` is per region. */
  choose(hasResponded: (replica: NodeId) => boolean): void {
    const { core, detector } = this.#parts;
    const { regionOf } = core.ring;
    if (this.#task.fallbacks.length === 0) return;
    for (const replica of this.#task.replicas) {
      if (!detector.isSuspected(replica) || hasResponded(replica) || this.mayCover(replica)) continue;
      const node = this.#task.fallbacks.find(
        (candidate) =>
          !detector.isSuspected(candidate) &&
          !this.has(candidate) &&
          (core.settings.perRegion === null || regionOf(candidate) === regionOf(replica)),
      );
      if (node !== undefined) this.#chosen.push({ node, home: replica });
    }
  }

  has(node: NodeId): boolean {
    return this.#chosen.some((pair) => pair.node === node);
  }

  noteResponse(node: NodeId): void {
    this.#responded.push(node);
  }

  /** True if a fallback node has responded in place of this replica. */
  covers(replica: NodeId): boolean {
    return this.#chosen.some((pair) => pair.home === replica && this.#responded.includes(pair.node));
  }

  /** True if a fallback node has responded in place of this replica, or still may. */
  mayCover(replica: NodeId): boolean {
    return this.covers(replica) || this.awaited.some((pair) => pair.home === replica);
  }
}
