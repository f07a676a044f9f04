/**
 * Replaces keys that are full, as Elle's workloads do. So the values that grow with every write stay small, and so do
 * reads and the messages between nodes.
 */
export interface Rotation {
  /** The present key in a slot. */
  at(slot: number): string;
  /** The same, and counts one more element in this key. */
  put(slot: number): string;
  /** All keys so far. */
  all(): readonly string[];
}

export function createRotation(name: (number: number) => string, slots: number, max: number): Rotation {
  const keys = Array.from({ length: slots }, (_, slot) => name(slot));
  const live = keys.map((key) => ({ key, count: 0 }));
  return {
    at: (slot) => live[slot]!.key,
    put(slot) {
      const one = live[slot]!;
      if (one.count === max) {
        one.key = name(keys.length);
        one.count = 0;
        keys.push(one.key);
      }
      one.count += 1;
      return one.key;
    },
    all: () => [...keys],
  };
}
