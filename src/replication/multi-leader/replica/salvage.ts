/**
 * Saves the writes that a failover would lose. Suppose that the old leader had made changes 4 and 5, which the new leader
 * lacks. On rejoining, it cuts them off its log, and this class offers them to the new leader. They keep their origin and
 * their counters, so they are simply concurrent with the new leader's writes.
 */
import { covers, formatDot, joinClocks, sameDot, withDot, type Dot } from '../../causality/version-vector.ts';
import { changeBytes, changesIn, isDeliverable, type Change } from '../data/change.ts';
import { readTotals } from '../data/rows.ts';
import type { MultiLeaderStatus } from '../status.ts';
import type { MultiLeaderCore } from './core.ts';
import type { LeaderExchange } from './exchange.ts';

const batchBytes = 256 * 1024;
const repeatMs = 1000;

export class Salvage {
  readonly #core: MultiLeaderCore;
  /** The cut changes that the region lacks. Null: they have to be read from the disk. */
  #changes: readonly Change[] | null = null;
  /** The last change of the newest batch, and when that batch was sent. */
  #offered: { readonly last: Dot; readonly atMs: number } | null = null;

  constructor(core: MultiLeaderCore) {
    this.#core = core;
  }

  noteRewind(): void {
    this.#changes = null;
  }

  /**
   * `salvaging` counts the cut changes that can be applied, and `stranded` those whose causes the region lacks. `cut` is a
   * version vector of both, with their causes.
   */
  count(): Pick<MultiLeaderStatus, 'salvaging' | 'stranded' | 'cut'> {
    const salvaging = this.#listDeliverable().length;
    // The last change of an origin has all its earlier ones among its causes.
    const lastByOrigin = new Map(this.#changes!.map((change) => [change.version.actor, change]));
    const cut = [...lastByOrigin.values()]
      .map(({ causes, version }) => withDot(causes, version))
      .reduce(joinClocks, []);
    return { salvaging, stranded: this.#changes!.length - salvaging, cut };
  }

  /** Sends the region's leader the next batch, or repeats one. `exchange` is null unless this node is that leader. */
  offer(exchange: LeaderExchange | null): void {
    const { now, inRegion } = this.#core;
    const deliverable = this.#listDeliverable();
    const leader = deliverable.length === 0 ? null : inRegion.status().leader;
    const offered = this.#offered;
    const isOnItsWay =
      offered !== null &&
      now - offered.atMs < repeatMs &&
      deliverable.some(({ version }) => sameDot(version, offered.last));
    if (leader === null || isOnItsWay) return;

    const changes = takeBatch(deliverable);
    this.#offered = { last: changes.at(-1)!.version, atMs: now };
    if (exchange === null) this.#core.sendChanges(leader, null, changes);
    else for (const change of changes) exchange.delivery.take(change, false);
    this.#core.rateLimited.trace('salvaged', { changes: changes.length, to: leader });
  }

  /** The cut changes that the region lacks and can apply, in order. Forgets those that it has got back. */
  #listDeliverable(): readonly Change[] {
    const { store, settings } = this.#core;
    if (this.#changes === null) {
      const cut = store.local.discarded().flatMap(changesIn);
      const byDot = new Map(cut.map((change) => [formatDot(change.version), change]));
      this.#changes = [...byDot.values()];
    }
    if (this.#changes.length === 0) return [];
    let { have } = readTotals(store.state);
    this.#changes = this.#changes.filter(({ version }) => !covers(have, version));

    const deliverable: Change[] = [];
    for (const change of this.#changes) {
      if (!isDeliverable(change, have, settings.isCausal)) continue;
      have = withDot(have, change.version);
      deliverable.push(change);
    }
    return deliverable;
  }
}

/** The first changes that fit into a batch, and at least one. */
function takeBatch(changes: readonly Change[]): readonly Change[] {
  const batch: Change[] = [];
  let bytes = 0;
  for (const change of changes) {
    bytes += changeBytes(change);
    if (bytes > batchBytes && batch.length > 0) break;
    batch.push(change);
  }
  return batch;
}
