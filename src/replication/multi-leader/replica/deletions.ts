/**
 * Remembers a leader's newest deletions, for `detection=sync`. A deletion leaves no version in its key, so the key does not
 * show that another leader has missed it. If this leader's change 7 deleted "cart", `findLast('cart')` is 7, and a leader
 * that has only changes up to 6 must not write that key.
 */

const maxKeys = 10_000;

export class OwnDeletions {
  /** For each key, the number of the change that last deleted it, the oldest first. */
  readonly #counters = new Map<string, number>();
  /** Any write up to this counter may have been a deletion of any key. */
  #forgottenUpTo: number;

  constructor(lastCounter: number) {
    this.#forgottenUpTo = lastCounter;
  }

  add(key: string, counter: number): void {
    this.#counters.delete(key);
    this.#counters.set(key, counter);
    if (this.#counters.size <= maxKeys) return;
    const [oldestKey, oldestCounter] = this.#counters.entries().next().value!;
    this.#counters.delete(oldestKey);
    this.#forgottenUpTo = oldestCounter;
  }

  /** No deletion of the key has a higher counter. */
  findLast(key: string): number {
    return this.#counters.get(key) ?? this.#forgottenUpTo;
  }
}
