/** Binary search: the number of items before the first one for which `isPast` is true. */
export function countBefore(count: number, isPast: (index: number) => boolean): number {
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isPast(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** The index of the first item that is not `isBefore`, in a list in which those come first. */
export function findBoundary<T>(items: readonly T[], isBefore: (item: T) => boolean): number {
  return countBefore(items.length, (i) => !isBefore(items[i]!));
}
