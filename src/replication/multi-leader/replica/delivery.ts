import type { ActorId } from '../../causality/actor.ts';
import { counterIn, covers } from '../../causality/version-vector.ts';
import { isDeliverable, type Change } from '../data/change.ts';
import type { MultiLeaderCore } from './core.ts';
import type { Ledger } from './ledger.ts';

/** M4: applies the changes of other leaders, each once, and holds back those whose causes have not arrived. */
export class Delivery {
  readonly #core: MultiLeaderCore;
  readonly #ledger: Ledger;
  /** By origin and counter. One queue for each sender could deadlock, because a cause can come behind its effect. */
  readonly #held = new Map<ActorId, Map<number, Change>>();

  constructor(core: MultiLeaderCore, ledger: Ledger) {
    this.#core = core;
    this.#ledger = ledger;
  }

  get heldCount(): number {
    return [...this.#held.values()].reduce((sum, { size }) => sum + size, 0);
  }

  holdsNext(origin: ActorId): boolean {
    return this.#findNext(origin) !== undefined;
  }

  /** Only changes of a current stream may be held, because its window limits their number. */
  take(change: Change, mayHold: boolean): void {
    const { actor, counter } = change.version;
    if (covers(this.#ledger.have, change.version)) this.#core.traffic.duplicates += 1;
    else if (!this.#tryApply(change) && mayHold)
      this.#held.set(actor, (this.#held.get(actor) ?? new Map<number, Change>()).set(counter, change));
  }

  /** Applies all held changes that are deliverable. */
  release(): void {
    for (let before = null; before !== this.#ledger.have;) {
      before = this.#ledger.have;
      for (const origin of this.#held.keys()) {
        const next = this.#findNext(origin);
        if (next !== undefined) this.#tryApply(next);
      }
    }
  }

  /** The senders must be asked again afterwards. */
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
