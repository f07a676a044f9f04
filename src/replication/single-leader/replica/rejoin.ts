/**
 * Decides what happens to a follower's writes that its leader lacks, as when a deposed leader returns with entries that it
 * never sent. Before a rewind or a snapshot removes such writes, the setting `rejoin` applies:
 *
 *     discard   the node records the writes, and follows
 *     keep      the same, and it marks them for `lost --restore`
 *     refuse    the node changes nothing and does not follow: it is *kept out*. It still votes
 *
 * `refuse` also keeps out a follower that needs a snapshot because the leader has trimmed its part of the log.
 */
import type { DiscardedEntry } from '../../log/discarded.ts';
import { writeKinds, type Entry } from '../../log/entry.ts';
import { formatPosition, type Position } from '../../log/position.ts';
import { minCopies } from '../ack-rule.ts';
import type { Core } from './core.ts';
import type { FailoverSettings } from '../failover-options.ts';

export class Rejoin {
  /** From the leader's newest reply to a subscription, because a node that returns has old settings in its own log. */
  setting: FailoverSettings['rejoin'] = 'discard';
  /** A node that is kept out goes on subscribing, so it joins as soon as the setting changes. */
  isKeptOut = false;
  readonly #core: Core;

  constructor(core: Core) {
    this.#core = core;
  }

  /**
   * Whether the log may lose its entries after `fork`, the last position that it shares with the leader's. Entries that
   * were trimmed from the log count as writes, because their kinds are no longer known.
   */
  admit(fork: Position): boolean {
    const { log } = this.#core.store;
    const hasWrites = (): boolean =>
      writeKinds.some((kind) => (log.newest(kind)?.at ?? log.base()).index > fork.index);
    const refuses = this.setting === 'refuse' && hasWrites();
    if (refuses) this.stayOut(fork);
    else this.isKeptOut = false;
    return !refuses;
  }

  /** `fork` is the last position that the log shares with the leader's. */
  stayOut(fork: Position): void {
    const entries = this.#core.store.log.last().index - fork.index;
    if (!this.isKeptOut) this.#core.trace('kept-out', { after: formatPosition(fork), entries });
    this.isKeptOut = true;
  }

  /** Records entries that the log is about to lose, with all that shows whether they were acknowledged. */
  discard(entries: readonly Entry[]): void {
    const { settings, fullMembers, configIndex } = this.#core;
    const needs = minCopies(settings, fullMembers.length);
    const kept = this.setting === 'keep' ? ({ kept: true } as const) : {};
    this.#core.discard(
      entries.map((entry): DiscardedEntry => {
        const acknowledged = this.#core.acknowledged.wasAcknowledged(entry);
        if (acknowledged === true) return { ...entry, ...kept, acknowledged };

        // A write with fewer copies than `needs` was never acknowledged. `needs` follows from the present settings, so
        // it is recorded only for the writes after their config entry.
        const neededCopies = needs > 1 && entry.at.index > configIndex ? { needs } : {};
        return { ...entry, ...kept, ...(acknowledged === false && { acknowledged }), ...neededCopies };
      }),
    );
  }
}
