/**
 * Caches the hashes of long values. Every simulated disk and the rules hash the same values again and again. Without
 * the cache, that takes two thirds of the time of a run with long values.
 */
import type { Hash48 } from '../../lib/hash.ts';
import { rowHash } from '../../replication/store/rows.ts';

/** For shorter values, a look-up takes as long as the hash. */
const longChars = 200;
const maxKnown = 2000;
/** By value, then by key. */
const hashes = new Map<string, Map<string, Hash48>>();

/** `rowHash` of a key and its value. */
export function cachedPairHash(key: string, value: string): Hash48 {
  if (value.length < longChars) return rowHash('kv', { key, value });
  let byKey = hashes.get(value);
  if (byKey === undefined) {
    if (hashes.size >= maxKnown) hashes.clear();
    byKey = new Map();
    hashes.set(value, byKey);
  }
  let hash = byKey.get(key);
  if (hash === undefined) {
    hash = rowHash('kv', { key, value });
    byKey.set(key, hash);
  }
  return hash;
}
