import { findBoundary } from '../../lib/sorted.ts';
import { compareText } from '../../lib/text.ts';

/** After this much, the list is dropped: it has many keys that are gone, or nobody reads it. */
const maxAddedCharacters = 512 * 1024;

/** The keys of a changing set in order, and maybe some that have left it. A repeated scan sorts only the new keys. */
export class SortedKeys {
  readonly #listAll: () => string[];
  #keys: string[] | null = null;
  #isSorted = false;
  #addedCharacters = 0;

  constructor(listAll: () => string[]) {
    this.#listAll = listAll;
  }

  add(key: string): void {
    if (this.#keys === null) return;
    this.#keys.push(key);
    this.#isSorted = false;
    this.#addedCharacters += key.length + 1;
    if (this.#addedCharacters <= maxAddedCharacters) return;
    this.#keys = null;
    this.#addedCharacters = 0;
  }

  *after(last: string | null): Iterable<string> {
    const keys = (this.#keys ??= this.#listAll());
    // `sort` finds the part that is in order, and merges the rest into it.
    if (!this.#isSorted) keys.sort(compareText);
    this.#isSorted = true;
    const first = last === null ? 0 : findBoundary(keys, (key) => compareText(key, last) <= 0);
    for (let i = first; i < keys.length; i += 1) if (keys[i] !== keys[i + 1]) yield keys[i]!;
  }
}
