import type { Rng } from '../../lib/rng.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { World } from './world.ts';

/**
 * Plays the supervisor of a simulated cluster, and its administrator: it does what replicas do not do by themselves,
 * such as promoting a node. This base class does nothing. Each replication mode overrides what its clusters need.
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

  /** Called every 250 ms after all faults are healed, until the cluster has converged. */
  mend(): void {}

  /** The node that the next fault hits. */
  victim(rng: Rng): NodeId {
    return rng.pick(this.#world.ids);
  }

  /** The node that gets the final write, which shows that the cluster is available again. */
  writableNode(): NodeId {
    return this.#world.ids[0]!;
  }

  /** Carries out a random action that the mode has added to the faults, such as `promote`. False if it could not. */
  act(action: string, _rng: Rng): boolean {
    throw new RangeError(`there is no fault or action ${action}`);
  }
}
