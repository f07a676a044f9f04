import { setFlagsFromString } from 'node:v8';

let isTight = false;

/**
 * Runs synchronous work on a text of this length. By default, V8 would let the heap grow to several times its live data.
 * V8 refuses cached bytecode while a flag differs, so a short text changes none.
 */
export function withTightHeap<T>(length: number, work: () => T): T {
  if (isTight || length <= 2 ** 17) return work();
  isTight = true;
  setFlagsFromString('--semi-space-growth-factor=1 --heap-growing-percent=50');
  try {
    return work();
  } finally {
    isTight = false;
    setFlagsFromString('--semi-space-growth-factor=2 --heap-growing-percent=0');
  }
}
