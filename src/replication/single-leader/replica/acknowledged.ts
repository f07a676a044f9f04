/**
 * Remembers which writes were acknowledged to their clients, so that a node can tell this when it has to discard one. The
 * knowledge is in memory. So after a restart it is not known whether the old tail of a leader's log was acknowledged.
 *
 * Example: a leader restarts with 5 entries, appends 6 to 9, and acknowledges up to 7. Then 7 was acknowledged, and 8 was
 * not. A follower knows only what its leader has reported: if that was 7, then 8 may have been acknowledged too.
 */
import type { Entry } from '../../log/entry.ts';
import { sameEpoch, type Position } from '../../log/position.ts';
import { withSeen } from '../../log/token.ts';

export class AcknowledgedWrites {
  /** For each epoch, the last position that is known to be acknowledged. */
  #upTo: readonly Position[] = [];
  /** The end of the log when this replica began to lead. It knows the outcome of each later write of that epoch. */
  #ledAfter: Position | null = null;

  get upTo(): readonly Position[] {
    return this.#upTo;
  }

  /** This replica leads the epoch of `last` from now on. */
  startLeading(last: Position): void {
    this.#ledAfter = last;
  }

  /**
   * The leader of the position's epoch has acknowledged all writes up to it. Do not call it when a later leader commits
   * entries of an older epoch: their clients got their replies before, or never.
   */
  markUpTo(position: Position): void {
    this.#upTo = withSeen(this.#upTo, position);
  }

  /**
   * Whether the client was told `ok`; undefined if it may have been. A write that got its copies only after `write-timeout`
   * counts as acknowledged, although its client was told `unknown`. The observer corrects that from events.
   */
  wasAcknowledged({ at }: Entry): boolean | undefined {
    const upTo = this.#upTo.find(({ epoch }) => sameEpoch(epoch, at.epoch));
    if (upTo !== undefined && at.index <= upTo.index) return true;

    const start = this.#ledAfter;
    const wasWrittenHere = start !== null && sameEpoch(start.epoch, at.epoch) && at.index > start.index;
    return wasWrittenHere ? false : undefined;
  }
}
