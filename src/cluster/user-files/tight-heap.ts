import { limitHeapGrowth } from './heap-growth.ts';

const shortCharacters = 2 ** 17;

/** Runs synchronous work on a text of this length, and keeps the heap close to its live data if the text is long. */
export function withTightHeap<T>(length: number, work: () => T): T {
  if (length <= shortCharacters) return work();
  const releases = [limitHeapGrowth('young'), limitHeapGrowth('old')];
  try {
    return work();
  } finally {
    for (const release of releases) release();
  }
}
