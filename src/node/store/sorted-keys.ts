/**
 * Lists the keys of a changing set in order, without sorting all of them for each page of a scan. After `add('c')` and
 * `add('a')`, `after('a')` yields "c". Removals are not tracked, so the caller must skip keys that have left the set.
 */
import { findBoundary } from '../../lib/sorted.ts';
import { compareText } from '../../lib/text.ts';

/** After this many added characters the list is dropped, because it has many keys that are gone, or nobody reads it. */
const maxAddedCharacters = 512 * 1024;

export class SortedKeys {
  readonly #listAll: () => string[];
  /** Null until a scan needs the list, and builds it with `listAll`. */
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

    // A key that has left the set and come back is in the list twice.
    for (let i = first; i < keys.length; i += 1) if (keys[i] !== keys[i + 1]) yield keys[i]!;
  }
}
