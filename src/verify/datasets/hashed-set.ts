import { hash48 } from '../../lib/hash.ts';

export type TextSet = Pick<ReadonlySet<string>, 'has'>;

/**
 * A set for the ids or names of a large baseline. It calls `list` at the first question, and keeps 8 bytes for each text.
 * With a million texts, it takes one in 280 million others for a member. Such a value then stays unmasked.
 */
export function createHashedSet(list: () => Iterable<string>): TextSet {
  let hashes: Float64Array | undefined;
  return {
    has(text) {
      hashes ??= hashAll(list());
      const wanted = hash48(text);
      let [low, high] = [0, hashes.length];
      while (low < high) {
        const middle = (low + high) >>> 1;
        if (hashes[middle]! < wanted) low = middle + 1;
        else high = middle;
      }
      return hashes[low] === wanted;
    },
  };
}

function hashAll(texts: Iterable<string>): Float64Array {
  const hashes: number[] = [];
  for (const text of texts) hashes.push(hash48(text));
  return new Float64Array(hashes).toSorted();
}
