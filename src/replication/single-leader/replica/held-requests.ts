/**
 * Holds clients' requests back during a switchover, the planned handover from one leader to the next.
 *
 * Example: n1 hands over to n2. A put that reaches n1 meanwhile waits here, so that the log of n1 stops growing. Once n1
 * follows n2, the put is refused with the name n2, a definite reply that Redis clients know. If the handover fails, n1 runs
 * the put itself. The wait has a deadline on the node's own clock, so writes resume even if the supervisor dies.
 */
import { sameEpoch, type Epoch } from '../../log/position.ts';
import { isWrite, type Op, type Request, type RequestId } from '../../requests/request.ts';
import type { Core } from './core.ts';
import type { Follower } from './follower.ts';
import { Leader } from './leader.ts';

export interface WaitingRequest {
  readonly id: RequestId;
  readonly request: Request;
  readonly untilMs: number;
}

export class HeldRequests {
  readonly #core: Core;
  /** The epoch that this node led when it began to hold requests back; null if it holds none back. */
  epoch: Epoch | null = null;
  #untilMs = 0;
  #held: WaitingRequest[] = [];

  constructor(core: Core) {
    this.#core = core;
  }

  /** False from the deadline on, even before the timer is stepped: the node may have been paused meanwhile. */
  get isHolding(): boolean {
    return this.epoch !== null && this.#core.now < this.#untilMs;
  }

  /**
   * Writes wait, and so does every request after one that waits, so that a client that sends a write and a read has
   * them done in that order. A node that has stepped down holds back the requests that it could only refuse.
   */
  holds(op: Op, role: Leader | Follower): boolean {
    if (this.epoch === null) return false;
    if (this.#held.length > 0) return true;
    if (role instanceof Leader) return isWrite(op);
    const needsLeader = isWrite(op) || op.kind === 'copies';
    return needsLeader ? role.knownLeader === null : role.rewinding;
  }

  /** True once this node follows the next leader, or is the next leader. */
  isOver(role: Leader | Follower): boolean {
    if (this.epoch === null) return false;
    if (role instanceof Leader) return !sameEpoch(role.epoch, this.epoch);
    return role.knownLeader !== null && !role.rewinding;
  }

  begin(epoch: Epoch, forMs: number): void {
    this.epoch = epoch;
    this.#untilMs = this.#core.now + forMs;
    this.#core.timer('held', this.#untilMs);
  }

  /** The list needs no limit, because the node's process limits how many requests its clients have open. */
  add(held: WaitingRequest, isFirst: boolean): void {
    if (isFirst) this.#held.unshift(held);
    else this.#held.push(held);
  }

  /** Ends the wait, and returns the requests that waited, in order. */
  end(): readonly WaitingRequest[] {
    const held = this.#held;
    this.epoch = null;
    this.#held = [];
    this.#core.timer('held', null);
    return held;
  }
}
