/** A member of a `Crowd`, such as a client's connection. */
export interface Guest {
  /**
   * When something last came from this guest, as a number that counts up with everything that comes from any guest; 0
   * if nothing has come from it.
   */
  readonly heardAt: number;
  /** True if the guest waits for an answer. */
  readonly waits: boolean;
  /** Called when another guest has taken its slot. */
  giveWay(): void;
}

/**
 * A set with a limited number of slots. When all are taken, a newcomer replaces the guest that has been quiet for
 * longest, of those that do not wait for an answer.
 */
export class Crowd<T extends Guest> implements Iterable<T> {
  readonly #maxGuests: number;
  readonly #guests = new Set<T>();
  /**
   * The guests that did not wait when this list was last made, the quietest one at the end. It saves looking at every
   * guest for each newcomer of a flood.
   */
  #quiet: { readonly guest: T; readonly heardAt: number }[] = [];

  constructor(maxGuests: number) {
    this.#maxGuests = maxGuests;
  }

  get size(): number {
    return this.#guests.size;
  }

  /** False if every guest waits for an answer: then there is no slot for the newcomer. */
  join(newcomer: T): boolean {
    if (this.#guests.size >= this.#maxGuests) {
      const quietest = this.#takeQuietest() ?? this.#listQuiet();
      if (quietest === null) return false;
      this.#guests.delete(quietest);
      quietest.giveWay();
    }
    this.#guests.add(newcomer);
    return true;
  }

  leave(guest: T): void {
    this.#guests.delete(guest);
    if (this.#guests.size * 2 < this.#maxGuests) this.#quiet = [];
  }

  [Symbol.iterator](): Iterator<T> {
    return this.#guests.values();
  }

  #takeQuietest(): T | null {
    for (let next = this.#quiet.pop(); next !== undefined; next = this.#quiet.pop()) {
      const { guest, heardAt } = next;
      if (this.#guests.has(guest) && guest.heardAt === heardAt && !guest.waits) return guest;
    }
    return null;
  }

  #listQuiet(): T | null {
    this.#quiet = [...this.#guests]
      .filter(({ waits }) => !waits)
      .map((guest) => ({ guest, heardAt: guest.heardAt }))
      // Guests that never sent anything are in reverse order of arrival, so that the first of them is replaced first.
      .toReversed()
      .toSorted((a, b) => b.heardAt - a.heardAt);
    return this.#takeQuietest();
  }
}

/** The guest that has been quiet for longest, of those for which `counts` is true; null if there is none. */
export function quietestOf<T extends Pick<Guest, 'heardAt'>>(
  guests: Iterable<T>,
  counts: (guest: T) => boolean,
): T | null {
  let quietest: T | null = null;
  for (const guest of guests) {
    if ((quietest === null || guest.heardAt < quietest.heardAt) && counts(guest)) quietest = guest;
  }
  return quietest;
}
