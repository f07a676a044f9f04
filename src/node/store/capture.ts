/**
 * The one place that learns of each change of a key. When "a" changes from 1 to 2, it updates the digest of the store, and
 * tells the listeners. A running snapshot listens, to save the old value. `kv-rows.ts` reports the changes; nothing else
 * writes keys, because the users' SQL can only read their table.
 */
import { digestAfterKey, growth, type KeyChange } from '../../replication/store/rows.ts';
import type { Head } from '../../replication/store/store-medium.ts';

type Listener = (change: KeyChange) => void;

export interface Capture {
  /** Updates the digest and the number of keys. */
  count(change: KeyChange): void;
  /** Tells the listener of each change, also of one that is rolled back later. Returns a function that ends this. */
  watch(listener: Listener): () => void;
  /** Returns a function that restores the present digest and number of keys, for the rollback of a savepoint. */
  mark(): () => void;
}

/** `head` returns the totals of the store that are in memory. */
export function captureOf(head: () => Head): Capture {
  const listeners = new Set<Listener>();
  return {
    count(change) {
      const totals = head();
      totals.digest = digestAfterKey(totals.digest, change);
      totals.keys += growth(change);
      for (const listener of listeners) listener(change);
    },
    watch(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    mark() {
      const { digest, keys } = head();
      return () => void Object.assign(head(), { digest, keys });
    },
  };
}
