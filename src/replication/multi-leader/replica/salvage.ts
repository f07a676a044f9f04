import { covers, formatDot, joinClocks, sameDot, withDot, type Dot } from '../../causality/version-vector.ts';
import { changeBytes, changesIn, isDeliverable, type Change } from '../data/change.ts';
import { readTotals } from '../data/rows.ts';
import type { MultiLeaderStatus } from '../status.ts';
import type { MultiLeaderCore } from './core.ts';
import type { LeaderExchange } from './exchange.ts';

const batchBytes = 256 * 1024;
const repeatMs = 1000;

/**
 * M11: gives the region back the changes that a failover has cut off this disk's log. They keep their origin, so they are
 * simply concurrent with the writes of the new leader.
 */
export class Salvage {
  readonly #core: MultiLeaderCore;
  /** The cut changes that the region lacks. Null: they have to be read from the disk. */
  #changes: readonly Change[] | null = null;
  #offered: { readonly last: Dot; readonly atMs: number } | null = null;

  constructor(core: MultiLeaderCore) {
    this.#core = core;
  }

  noteRewind(): void {
    this.#changes = null;
  }

  count(): Pick<MultiLeaderStatus, 'salvaging' | 'stranded' | 'cut'> {
    const salvaging = this.#listDeliverable().length;
    // The last change of an origin has all its earlier ones among its causes.
    const lasts = new Map(this.#changes!.map((change) => [change.version.actor, change]));
    const cut = [...lasts.values()]
      .map(({ causes, version }) => withDot(causes, version))
      .reduce(joinClocks, []);
    return { salvaging, stranded: this.#changes!.length - salvaging, cut };
  }

  /** `exchange` is null unless this node leads. */
  offer(exchange: LeaderExchange | null): void {
    const { now, inRegion } = this.#core;
    const all = this.#listDeliverable();
    const leader = all.length === 0 ? null : inRegion.status().leader;
    const offered = this.#offered;
    const isOnItsWay =
      offered !== null &&
      now - offered.atMs < repeatMs &&
      all.some(({ version }) => sameDot(version, offered.last));
    if (leader === null || isOnItsWay) return;
    let bytes = 0;
    const changes = all.filter((change, i) => (bytes += changeBytes(change)) <= batchBytes || i === 0);
    this.#offered = { last: changes.at(-1)!.version, atMs: now };
    if (exchange === null) this.#core.sendChanges(leader, null, changes);
    else for (const change of changes) exchange.delivery.take(change, false);
    this.#core.rateLimited.trace('salvaged', { changes: changes.length, to: leader });
  }

  #listDeliverable(): readonly Change[] {
    const { store, settings } = this.#core;
    this.#changes ??= [
      ...new Map(
        store.local
          .discarded()
          .flatMap(changesIn)
          .map((one) => [formatDot(one.version), one]),
      ).values(),
    ];
    if (this.#changes.length === 0) return [];
    let { have } = readTotals(store.state);
    this.#changes = this.#changes.filter(({ version }) => !covers(have, version));
    return this.#changes.filter((change) => {
      if (!isDeliverable(change, have, settings.isCausal)) return false;
      have = withDot(have, change.version);
      return true;
    });
  }
}
