import type { DiscardedEntry } from '../../log/discarded.ts';
import { writeKinds, type Entry } from '../../log/entry.ts';
import { formatPosition, type Position } from '../../log/position.ts';
import { minCopies } from '../ack-rule.ts';
import type { Core } from './core.ts';
import type { FailoverSettings } from '../failover-options.ts';

/** Decides what happens to the entries of a follower that its leader lacks. */
export class Rejoin {
  /** The leader's setting, from its newest answer to a subscription. */
  setting: FailoverSettings['rejoin'] = 'discard';
  /** The follower goes on subscribing meanwhile, so it joins as soon as the setting allows that. */
  isKeptOut = false;
  readonly #core: Core;

  constructor(core: Core) {
    this.#core = core;
  }

  /** Whether the log may lose its entries after `fork`. Trimmed entries count as writes, because they may be. */
  admit(fork: Position): boolean {
    const { log } = this.#core.store;
    const hasWrites = (): boolean =>
      writeKinds.some((kind) => (log.newest(kind)?.at ?? log.base()).index > fork.index);
    const refuses = this.setting === 'refuse' && hasWrites();
    if (refuses && !this.isKeptOut)
      this.#core.trace('kept-out', { after: formatPosition(fork), entries: log.last().index - fork.index });
    this.isKeptOut = refuses;
    return !refuses;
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
        const denied = acknowledged === false && { acknowledged };
        return { ...entry, ...kept, ...denied, ...(needs > 1 && entry.at.index > configIndex && { needs }) };
      }),
    );
  }
}
