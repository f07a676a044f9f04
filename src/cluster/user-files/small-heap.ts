import { getHeapSpaceStatistics } from 'node:v8';
import { limitHeapGrowth } from './heap-growth.ts';

const maxYoungBytes = 16 * 2 ** 20;
const pollMs = 10;
let running = 0;
let release: (() => void) | null = null;

/**
 * A stream of statements or rows makes V8 double its young generation up to 128 MB, although little of it lives. Only a flag
 * at the start of Node.js sets a lower end, so this stops the doubling while the work runs. That holds for the whole process.
 */
export async function withSmallHeap<T>(work: () => Promise<T>): Promise<T> {
  const timer = setInterval(checkSmallHeap, pollMs);
  running += 1;
  try {
    return await work();
  } finally {
    clearInterval(timer);
    running -= 1;
    if (running === 0) {
      release?.();
      release = null;
    }
  }
}

/** For a long step of the work, in which no timer runs. */
export function checkSmallHeap(): void {
  if (running === 0 || release !== null) return;
  const young = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space');
  if ((young?.space_size ?? 0) >= maxYoungBytes) release = limitHeapGrowth('young');
}
