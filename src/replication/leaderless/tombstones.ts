/**
 * Removes tombstones, the versions that deletions leave. Without its tombstone, a node would take an old copy of the deleted
 * value for a new write. So the safe way moves the tombstone's clock into the *floor* of its partition, one clock for all
 * collected keys. If "milk" (n1:1) was deleted by n1:2, the floor becomes n1:2, and a join drops a late "milk" because the
 * floor covers it.
 */
import { includesClock, joinClocks, type VersionVector } from '../causality/version-vector.ts';
import type { LeaderlessParts } from './parts.ts';
import { parseVersions } from './siblings.ts';

/** The number of rows that one turn removes, so that it stays short. */
export const removedAtOnce = 2000;

/**
 * Removes the tombstones that all of `clocks` cover, and returns their number. One of the clocks must be this node's own.
 *
 * A replica's clock stops at the first write of an actor (a writing disk) that it lacks. If that write never reaches a
 * replica, as from a fallback node or a lost disk, the actor's later tombstones stay for ever. That costs space, but
 * loses nothing.
 */
export function collectCovered(
  { core, keys }: LeaderlessParts,
  partition: number,
  clocks: readonly VersionVector[],
): number {
  if (clocks.some((clock) => clock.length === 0)) return 0;
  const covered = core.store.versions
    .tombstones(partition)
    .map(({ key, text }) => ({ key, clock: parseVersions(text).clock }))
    .filter(({ clock }) => clocks.every((applied) => includesClock(applied, clock)));
  if (covered.length === 0) return 0;

  core.clocks.merge(partition, { applied: [], floor: covered.map(({ clock }) => clock).reduce(joinClocks) });
  for (const { key } of covered) keys.remove(key);
  return covered.length;
}

/**
 * The unsafe way, for `tombstones=DURATION`: removes tombstones by their age, and keeps no floor. A replica that has missed
 * a deletion can bring the value back.
 */
export class TombstoneExpiry {
  readonly #parts: LeaderlessParts;
  /** The partitions that the present pass has yet to visit. */
  #unvisited: number[] = [];

  constructor(parts: LeaderlessParts) {
    this.#parts = parts;
  }

  onTick(): void {
    const { core, keys } = this.#parts;
    const { store, wall: now } = core;
    const ageMs = core.settings.tombstones;
    if (typeof ageMs !== 'number' || keys.tombstones === 0 || store.local.isFull()) return;
    if (this.#unvisited.length === 0) this.#unvisited = [...store.versions.usedPartitions()];

    const before = keys.tombstones;
    for (let visited = 0; visited < removedAtOnce && this.#unvisited.length > 0;) {
      for (const { key, text } of store.versions.tombstones(this.#unvisited.pop()!)) {
        visited += 1;
        if (parseVersions(text).siblings.every(({ wall }) => Math.max(0, now - wall) >= ageMs))
          keys.remove(key);
      }
    }
    const count = before - keys.tombstones;
    if (count > 0) core.trace('tombstones-collected', { count, checked: false });
  }
}
