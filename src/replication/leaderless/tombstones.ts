import { includesClock, joinClocks, type VersionVector } from '../causality/version-vector.ts';
import type { LeaderlessParts } from './parts.ts';
import { parseVersions } from './siblings.ts';

/** The number of rows that one turn removes, so that it stays short. */
export const removedAtOnce = 2000;

/**
 * Removes the deleted keys that all of `clocks` cover, and returns their number. The floor of the partition takes over
 * their task: it tells an old version from a new one. One of the clocks must be this node's own.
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
    .filter(({ clock }) => clocks.every((one) => includesClock(one, clock)));
  if (covered.length === 0) return 0;
  core.clocks.merge(partition, { applied: [], floor: covered.map(({ clock }) => clock).reduce(joinClocks) });
  for (const { key } of covered) keys.remove(key);
  return covered.length;
}

/** Removes tombstones by their age, and keeps no floor. A home that has missed a deletion can bring the value back. */
export class TombstoneExpiry {
  readonly #parts: LeaderlessParts;
  /** The partitions that the present pass has yet to visit. */
  #left: number[] = [];

  constructor(parts: LeaderlessParts) {
    this.#parts = parts;
  }

  onTick(): void {
    const { core, keys } = this.#parts;
    const { store, wall: now } = core;
    const ageMs = core.settings.tombstones;
    if (typeof ageMs !== 'number' || keys.tombstones === 0 || store.local.isFull()) return;
    if (this.#left.length === 0) this.#left = [...store.versions.usedPartitions()];
    const before = keys.tombstones;
    for (let visited = 0; visited < removedAtOnce && this.#left.length > 0;) {
      for (const { key, text } of store.versions.tombstones(this.#left.pop()!)) {
        visited += 1;
        if (parseVersions(text).siblings.every(({ wall }) => Math.max(0, now - wall) >= ageMs))
          keys.remove(key);
      }
    }
    const count = before - keys.tombstones;
    if (count > 0) core.trace('tombstones-collected', { count, checked: false });
  }
}
