import { hash48 } from '../../../../lib/hash.ts';
import { countBefore } from '../../../../lib/sorted.ts';

export type TextSet = Pick<ReadonlySet<string>, 'has'>;

/**
 * A set that keeps only a hash of each text (8 bytes), for the ids or names that a large database has before a sweep.
 * It calls `list` at the first `has`. Hashes can collide: a set of a million texts wrongly contains one in 280 million
 * others. Such a new id or name then counts as old, and the comparison does not mask it.
 */
export function createHashedSet(list: () => Iterable<string>): TextSet {
  let hashes: Float64Array | undefined;
  return {
    has(text) {
      const [all, wanted] = [(hashes ??= hashAll(list())), hash48(text)];
      return all[countBefore(all.length, (at) => all[at]! >= wanted)] === wanted;
    },
  };
}

function hashAll(texts: Iterable<string>): Float64Array {
  const hashes: number[] = [];
  for (const text of texts) hashes.push(hash48(text));
  return new Float64Array(hashes).toSorted();
}
