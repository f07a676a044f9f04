/**
 * Drops the partitions (groups of keys) that have moved to other nodes. When n4 has joined and has replaced n1 as a replica
 * of partition 7, n1 drops its keys of that partition. If n1 was down during the move, n4 could not copy from it. Then n1
 * first turns the keys into hints, which are delivered to the partition's replicas.
 */
import { rangeOfPartition } from '../store/versions-core.ts';
import { takeWithin } from './batch.ts';
import type { LeaderlessParts } from './parts.ts';
import { removedAtOnce } from './tombstones.ts';

export class Leftovers {
  readonly #parts: LeaderlessParts;
  /** The partitions that are still to be dropped. */
  #partitions: readonly number[] = [];
  readonly #movedWhileDown: Set<number>;

  constructor(parts: LeaderlessParts) {
    this.#parts = parts;
    this.onLayout();
    this.#movedWhileDown = new Set(this.#partitions);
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
      if (this.#movedWhileDown.delete(partition)) this.#turnIntoHints(partition);
      keys.drop(partition);
    }
    this.#partitions = this.#partitions.slice(dropped.length);
    core.trace('partitions-dropped', { count: dropped.length });
  }

  /** A write with the level `one` may be on this disk alone, and must not be lost with the partition. */
  #turnIntoHints(partition: number): void {
    const { core, keys, hints } = this.#parts;
    const { versions } = core.store;
    const range = rangeOfPartition(partition);
    // Digests with a step of 1 list each hash in the range that has a key.
    const rows = versions.digests(range, 1).flatMap(([offset]) => versions.withHash(range.from + offset));
    for (const { key } of rows) {
      for (const replica of core.ring.place(partition).writers) hints.add(replica, key, keys.get(key));
    }
  }
}
