import { hash48 } from '../../lib/hash.ts';
import { countBefore } from '../../lib/sorted.ts';

export type TextSet = Pick<ReadonlySet<string>, 'has'>;

/**
 * A set for the ids or names of a large baseline. It calls `list` at the first question, and keeps 8 bytes for each text.
 * Hashes can collide: in a set of a million, one in 280 million new texts counts as old, and stays unmasked.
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
