const keptKeys = 10_000;

/** M9: the newest deletions of a leader. They leave no version, so only this shows that another leader lacks one. */
export class OwnDeletions {
  readonly #counters = new Map<string, number>();
  /** Any write up to this counter may have been a deletion of any key. */
  #forgotten: number;

  constructor(lastCounter: number) {
    this.#forgotten = lastCounter;
  }

  add(key: string, counter: number): void {
    this.#counters.delete(key);
    this.#counters.set(key, counter);
    if (this.#counters.size <= keptKeys) return;
    const [oldest] = this.#counters;
    this.#counters.delete(oldest![0]);
    this.#forgotten = oldest![1];
  }

  /** No deletion of the key has a higher counter. */
  findLast(key: string): number {
    return this.#counters.get(key) ?? this.#forgotten;
  }
}
