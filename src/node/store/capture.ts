import { digestAfterKey, growth, type KeyChange } from '../../replication/store/rows.ts';
import type { Head } from '../../replication/store/store-medium.ts';

type Listener = (change: KeyChange) => void;

/** Learns of each change of a key from `kv-rows.ts`. Nothing else writes keys, because SQL can only read their table. */
export interface Capture {
  /** Updates the digest and the number of keys. */
  count(change: KeyChange): void;
  /** Tells the listener of each change, also of one that is rolled back later. Returns a function that ends this. */
  watch(listener: Listener): () => void;
  /** Returns a function that discards all later changes. Call that when a savepoint rolls back. */
  mark(): () => void;
}

export function captureOf(head: () => Head): Capture {
  const listeners = new Set<Listener>();
  return {
    count(change) {
      const now = head();
      now.digest = digestAfterKey(now.digest, change);
      now.keys += growth(change);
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
