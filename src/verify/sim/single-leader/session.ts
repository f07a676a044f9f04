/**
 * The session guarantees of a simulated client, such as read-your-writes. The client remembers the log positions that
 * it has seen, and sends them with its requests as `after`. Any node may serve it, once its log contains these
 * positions.
 *
 * Three in ten requests are sent without `after`, so that the client can come to know positions of a later epoch before
 * it learns that some writes of an earlier epoch are lost.
 */
import type { Rng } from '../../../lib/rng.ts';
import type { Position } from '../../../replication/log/position.ts';
import { isWrite, type Op, type Outcome, type Request } from '../../../replication/requests/request.ts';
import { withSeen } from '../../../replication/log/token.ts';

const longestWaitMs = 600;

export class SimSession {
  readonly #rng: Rng;
  #seen: readonly Position[] = [];

  constructor(rng: Rng) {
    this.#rng = rng;
  }

  /** Whether the client sends this operation to a random node, as it does with most reads. */
  drawNodeChange(op: Op): boolean {
    return !isWrite(op) && op.kind !== 'copies' && this.#rng.chance(0.6);
  }

  pick<T>(items: readonly T[]): T {
    return this.#rng.pick(items);
  }

  drawGuarantees(op: Op): Pick<Request, 'after' | 'waitMs'> {
    if (this.#seen.length === 0 || op.kind === 'copies' || this.#rng.chance(0.3)) return {};
    return { after: this.#seen, waitMs: this.#rng.below(longestWaitMs) };
  }

  learn(outcome: Outcome): void {
    if (outcome.type === 'refused' && outcome.code === 'write-lost') this.#seen = [];
    if (outcome.type !== 'ok' || outcome.result.kind === 'count') return;
    this.#seen = withSeen(this.#seen, outcome.at);
  }
}

/** Returns a session for a share of the clients, and null for the others. */
export function createSession(rng: Rng, share: number): SimSession | null {
  return rng.chance(share) ? new SimSession(rng) : null;
}
