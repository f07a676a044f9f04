import type { Rng } from '../../lib/rng.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { World } from './world.ts';

/**
 * The supervisor of a simulated cluster, and the person who uses it. This one does nothing: a mode overrides what its
 * clusters need.
 */
export class Operator {
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  /** Called when all nodes have just started with empty disks. */
  begin(): void {}

  /** Called every 200 to 600 ms while there are faults. */
  attend(_rng: Rng): void {}

  /** Called every 250 ms after the heal, until the cluster is whole: does what the replicas do not do by themselves. */
  mend(): void {}

  /** The node that the next fault hits. */
  victim(rng: Rng): NodeId {
    return rng.pick(this.#world.ids);
  }

  /** The node that gets the last write, when the cluster is whole. */
  writableNode(): NodeId {
    return this.#world.ids[0]!;
  }

  /**
   * Carries out one of the actions that the mode has added to the faults of `drawConditions`. Returns false if it could
   * not.
   */
  act(action: string, _rng: Rng): boolean {
    throw new RangeError(`there is no fault or action ${action}`);
  }
}
