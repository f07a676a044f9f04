import type { Rng } from '../../../lib/rng.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { currentLeader, type AnsweredNode } from '../../../replication/single-leader/operator/promotion.ts';
import type { World } from '../world.ts';

const fewestNodes = 2;
const maxNodes = 6;
const removeWithinMs = 3000;

/** Adds and removes the nodes of a simulated cluster. Changes may overlap, because the leader must put them in order. */
export class Resizer {
  readonly #world: World;
  /** The nodes that are no longer wanted and still run, and since when. */
  readonly #leaving = new Map<NodeId, number>();

  constructor(world: World) {
    this.#world = world;
  }

  add(answering: readonly AnsweredNode[]): boolean {
    if (currentLeader(answering) === null || this.#world.nodes.size >= maxNodes) return false;
    this.#world.add();
    return true;
  }

  remove(answering: readonly AnsweredNode[], rng: Rng): boolean {
    const leader = currentLeader(answering);
    if (leader === null || this.#wanted.length <= fewestNodes) return false;
    this.#leaving.set(rng.pick(this.#wanted.filter((id) => id !== leader.id)), this.#world.clock.now);
    this.#world.wantMembers(this.#wanted);
    return true;
  }

  /**
   * Called regularly. Deletes a leaving node once the leader no longer lists it and is `established`: under quorum
   * failover, a majority has its members. A removal that takes longer than `removeWithinMs` is cancelled.
   */
  attend(answering: readonly AnsweredNode[]): void {
    const leader = currentLeader(answering)?.status;
    for (const [id, sinceMs] of this.#leaving) {
      const isOut = leader?.established === true && !leader.membership.members.includes(id);
      if (!isOut && this.#world.clock.now - sinceMs < removeWithinMs) continue;
      this.#leaving.delete(id);
      if (isOut) this.#world.remove(id);
      else this.#world.wantMembers(this.#wanted);
    }
  }

  get #wanted(): readonly NodeId[] {
    return this.#world.ids.filter((id) => !this.#leaving.has(id));
  }
}
