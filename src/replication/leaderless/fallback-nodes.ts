import type { NodeId } from '../node-id.ts';
import type { StandIn } from '../requests/request.ts';
import type { LeaderlessParts } from './parts.ts';
import type { Task } from './task.ts';

/** The nodes that take part in one operation in place of suspected homes. A node stands in for one home only. */
export class StandIns {
  readonly #parts: LeaderlessParts;
  readonly #task: Task;
  readonly #chosen: StandIn[] = [];
  readonly #answered: NodeId[] = [];

  constructor(parts: LeaderlessParts, task: Task) {
    this.#parts = parts;
    this.#task = task;
  }

  /** The stand-ins that have yet to answer, and are not suspected. */
  get awaited(): readonly StandIn[] {
    return this.#chosen.filter(
      ({ node }) => !this.#answered.includes(node) && !this.#parts.detector.isSuspected(node),
    );
  }

  /** The field of an outcome. */
  get named(): { readonly standIns?: readonly StandIn[] } {
    if (this.#answered.length === 0) return {};
    return { standIns: this.#chosen.filter(({ node }) => this.#answered.includes(node)) };
  }

  /** Finds a stand-in for each suspected home that needs one. With `n` per region, it is in the region of its home. */
  choose(hasAnswered: (home: NodeId) => boolean): void {
    const { core, detector } = this.#parts;
    const { regionOf } = core.ring;
    for (const home of this.#task.standIns.length === 0 ? [] : this.#task.replicas) {
      if (!detector.isSuspected(home) || hasAnswered(home) || this.mayCover(home)) continue;
      const node = this.#task.standIns.find(
        (one) =>
          !detector.isSuspected(one) &&
          !this.has(one) &&
          (core.settings.perRegion === null || regionOf(one) === regionOf(home)),
      );
      if (node !== undefined) this.#chosen.push({ node, home });
    }
  }

  has(node: NodeId): boolean {
    return this.#chosen.some((one) => one.node === node);
  }

  noteAnswer(node: NodeId): void {
    this.#answered.push(node);
  }

  /** True if a stand-in has answered for this home. */
  covers(home: NodeId): boolean {
    return this.#chosen.some((one) => one.home === home && this.#answered.includes(one.node));
  }

  mayCover(home: NodeId): boolean {
    return this.covers(home) || this.awaited.some((one) => one.home === home);
  }
}
