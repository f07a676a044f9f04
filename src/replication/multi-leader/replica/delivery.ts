/**
 * Causal delivery: applies each change of other leaders once, and only after the changes that its writer had seen (its
 * causes). If an update from n2 overtakes the insert from n1 that it follows, the update is held in memory, and applied when
 * the insert has arrived. The ledger's `have` is the version vector of the applied changes.
 */
import type { ActorId } from '../../causality/actor.ts';
import { counterIn, covers } from '../../causality/version-vector.ts';
import { isDeliverable, type Change } from '../data/change.ts';
import type { MultiLeaderCore } from './core.ts';
import type { Ledger } from './ledger.ts';

export class Delivery {
  readonly #core: MultiLeaderCore;
  readonly #ledger: Ledger;
  /** By origin and counter. A queue for each sender could deadlock, because a change's cause can be behind it. */
  readonly #held = new Map<ActorId, Map<number, Change>>();

  constructor(core: MultiLeaderCore, ledger: Ledger) {
    this.#core = core;
    this.#ledger = ledger;
  }

  get heldCount(): number {
    return [...this.#held.values()].reduce((sum, { size }) => sum + size, 0);
  }

  /** Whether the next change of an origin has arrived, and waits. */
  holdsNext(origin: ActorId): boolean {
    return this.#findNext(origin) !== undefined;
  }

  /** Applies a change, or holds it if `mayHold`: only a current stream has flow control that bounds held changes. */
  take(change: Change, mayHold: boolean): void {
    const { actor, counter } = change.version;
    if (covers(this.#ledger.have, change.version)) {
      this.#core.traffic.duplicates += 1;
      return;
    }
    if (this.#tryApply(change) || !mayHold) return;
    const heldOfOrigin = this.#held.get(actor) ?? new Map<number, Change>();
    heldOfOrigin.set(counter, change);
    this.#held.set(actor, heldOfOrigin);
  }

  /** Applies all held changes that are deliverable. Each can unblock others, so it repeats until a pass applies none. */
  release(): void {
    for (let before = null; before !== this.#ledger.have;) {
      before = this.#ledger.have;
      for (const origin of this.#held.keys()) {
        const next = this.#findNext(origin);
        if (next !== undefined) this.#tryApply(next);
      }
    }
  }

  /** Drops the held changes. The caller must ask their senders for them again. */
  clear(): void {
    this.#held.clear();
  }

  #findNext(origin: ActorId): Change | undefined {
    return this.#held.get(origin)?.get(counterIn(this.#ledger.have, origin) + 1);
  }

  #tryApply(change: Change): boolean {
    const { settings, traffic } = this.#core;
    if (!isDeliverable(change, this.#ledger.have, settings.isCausal) || !this.#core.canAppend) return false;
    this.#held.get(change.version.actor)?.delete(change.version.counter);
    this.#ledger.apply(change, this.#ledger.read(change.key).stored);
    traffic.applied += 1;
    traffic.hops += change.path.length;
    return true;
  }
}
