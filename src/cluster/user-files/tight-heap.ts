import { limitHeapGrowth } from './heap-growth.ts';

const shortCharacters = 2 ** 17;

/**
 * Runs synchronous work on a text of `length` characters, such as parsing YAML. V8 would let the heap grow to several times its
 * live data, so for a long text this slows the growth. A short text skips that, because V8 refuses cached bytecode meanwhile.
 */
export function withTightHeap<T>(length: number, work: () => T): T {
  if (length <= shortCharacters) return work();
  const releases = [limitHeapGrowth('young'), limitHeapGrowth('old')];
  try {
    return work();
  } finally {
    for (const release of releases) release();
  }
}
