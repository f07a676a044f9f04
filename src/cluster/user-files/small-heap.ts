/**
 * Keeps the memory low while replab streams many statements or rows, as in `--init` and `diff`.
 *
 * Such a stream makes V8 double its young generation up to 128 MB, although little of it is live. A running process cannot
 * lower that maximum. So this file watches the size, and at 16 MB stops the doubling for the whole process, until the work
 * has ended.
 */
import { getHeapSpaceStatistics } from 'node:v8';
import { limitHeapGrowth } from './heap-growth.ts';

const maxYoungBytes = 16 * 2 ** 20;
const pollMs = 10;
let activeCalls = 0;
let endLimit: (() => void) | null = null;

export async function withSmallHeap<T>(work: () => Promise<T>): Promise<T> {
  const timer = setInterval(checkSmallHeap, pollMs);
  activeCalls += 1;
  try {
    return await work();
  } finally {
    clearInterval(timer);
    activeCalls -= 1;
    if (activeCalls === 0) {
      endLimit?.();
      endLimit = null;
    }
  }
}

/** A timer calls this. Long synchronous work, during which no timer fires, must call it too. */
export function checkSmallHeap(): void {
  if (activeCalls === 0 || endLimit !== null) return;
  const young = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space');
  if ((young?.space_size ?? 0) >= maxYoungBytes) endLimit = limitHeapGrowth('young');
}
