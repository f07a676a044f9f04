/** The size of a message with many keys. A larger one would block its sender and its receiver for too long. */
export const batchCharacters = 128 * 1024;

/** Takes items until their costs reach the budget, so at least one. It reads no item that it does not take. */
export function takeWithin<T>(items: Iterable<T>, budget: number, costOf: (item: T) => number): readonly T[] {
  const taken: T[] = [];
  let spent = 0;
  for (const item of items) {
    taken.push(item);
    spent += costOf(item);
    if (spent >= budget) break;
  }
  return taken;
}
