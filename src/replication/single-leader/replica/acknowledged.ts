import type { Entry } from '../../log/entry.ts';
import { sameEpoch, type Position } from '../../log/position.ts';
import { withSeen } from '../../log/token.ts';

/**
 * Which writes were acknowledged, as far as this replica knows since it was created. A leader knows it for everything
 * that it wrote since then. A follower knows which writes its leader reported as covered by the rule. If a later
 * leader covers entries of an older epoch, that says nothing: their clients were answered before, or never.
 */
export class AcknowledgedWrites {
  /** For each epoch, the last position that is known to be acknowledged. */
  #upTo: readonly Position[] = [];
  /** The end of the log when this replica began to lead, in the epoch that it led. */
  #led: Position | null = null;

  get upTo(): readonly Position[] {
    return this.#upTo;
  }

  /** This replica leads the epoch of `last` from now on. */
  startLeading(last: Position): void {
    this.#led = last;
  }

  /** The leader of the position's epoch has acknowledged all writes up to it. */
  markUpTo(position: Position): void {
    this.#upTo = withSeen(this.#upTo, position);
  }

  /** Whether the client was told `ok`; undefined if it may have been. */
  wasAcknowledged({ at }: Entry): boolean | undefined {
    const upTo = this.#upTo.find(({ epoch }) => sameEpoch(epoch, at.epoch));
    if (upTo !== undefined && at.index <= upTo.index) return true;
    const led = this.#led;
    return led !== null && sameEpoch(led.epoch, at.epoch) && at.index > led.index ? false : undefined;
  }
}
