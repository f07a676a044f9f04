import { rangeOfPartition } from '../store/versions-core.ts';
import { takeWithin } from './batch.ts';
import type { LeaderlessParts } from './parts.ts';
import { removedAtOnce } from './tombstones.ts';

/** Drops the partitions that have moved to other nodes. */
export class Leftovers {
  readonly #parts: LeaderlessParts;
  #partitions: readonly number[] = [];
  /** They had moved before this replica started, so their new homes may never have pulled from this node. */
  readonly #movedMeanwhile: Set<number>;

  constructor(parts: LeaderlessParts) {
    this.#parts = parts;
    this.onLayout();
    this.#movedMeanwhile = new Set(this.#partitions);
  }

  get size(): number {
    return this.#partitions.length;
  }

  onLayout(): void {
    const { core } = this.#parts;
    this.#partitions = core.store.versions
      .usedPartitions()
      .filter((id) => !core.keeps(id) && core.hasData(id));
  }

  onTick(): void {
    const { core, keys } = this.#parts;
    if (this.size === 0 || core.store.local.isFull()) return;
    const dropped = takeWithin(
      this.#partitions,
      removedAtOnce,
      (id) => core.store.versions.partition(id).rows,
    );
    for (const partition of dropped) {
      if (this.#movedMeanwhile.delete(partition)) this.#turnIntoHints(partition);
      keys.drop(partition);
    }
    this.#partitions = this.#partitions.slice(dropped.length);
    core.trace('partitions-dropped', { count: dropped.length });
  }

  /** A write with the level `one` may be on this disk alone. */
  #turnIntoHints(partition: number): void {
    const { core, keys, hints } = this.#parts;
    const { versions } = core.store;
    const range = rangeOfPartition(partition);
    const rows = versions.digests(range, 1).flatMap(([part]) => versions.withHash(range.from + part));
    for (const { key } of rows) {
      for (const home of core.ring.place(partition).writers) hints.add(home, key, keys.get(key));
    }
  }
}
