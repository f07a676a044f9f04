/**
 * Replaces a key by a fresh one after `max` writes, as Elle's workloads do. So lists and sets stay small in a long
 * load, and so do reads and the messages between nodes.
 *
 * Clients choose a slot, and each slot has one key at a time. With 2 slots and a `max` of 64, the keys are a0 and a1.
 * The 65th write to slot 0 goes to the new key a2.
 */
export interface Rotation {
  /** The present key in a slot. */
  at(slot: number): string;
  /** The key for the next write to a slot. It counts that write, and replaces the key first if it is full. */
  put(slot: number): string;
  /** All keys so far. */
  all(): readonly string[];
}

export function createRotation(name: (number: number) => string, slots: number, max: number): Rotation {
  const keys = Array.from({ length: slots }, (_, slot) => name(slot));
  const bySlot = keys.map((key) => ({ key, count: 0 }));
  return {
    at: (slot) => bySlot[slot]!.key,
    put(slot) {
      const current = bySlot[slot]!;
      if (current.count === max) {
        current.key = name(keys.length);
        current.count = 0;
        keys.push(current.key);
      }
      current.count += 1;
      return current.key;
    },
    all: () => [...keys],
  };
}
