const deletionsPerRenewal = 128;

/**
 * A map that lives long, while its items stay only for a moment: open requests, for example.
 *
 * V8 often replaces the table of such a `Map`, and each former table keeps its items and points to the next table. Once
 * one table is in the old generation, all later items survive until a full garbage collection. So this class moves to a
 * new `Map` from time to time, which ends that chain.
 */
export class PassingMap<K, V> {
  #map = new Map<K, V>();
  #deletions = 0;

  get size(): number {
    return this.#map.size;
  }

  get(key: K): V | undefined {
    return this.#map.get(key);
  }

  set(key: K, value: V): void {
    this.#map.set(key, value);
  }

  delete(key: K): void {
    this.#map.delete(key);
    this.#deletions += 1;
    if (this.#map.size > 0 && this.#deletions < deletionsPerRenewal + 4 * this.#map.size) return;
    this.#map = this.#map.size === 0 ? new Map<K, V>() : new Map(this.#map);
    this.#deletions = 0;
  }

  clear(): void {
    this.#map = new Map();
  }

  /** A copy, in the order of insertion. */
  values(): readonly V[] {
    return [...this.#map.values()];
  }
}
