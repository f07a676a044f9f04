/** The work of anti-entropy at the node that pulls. Bytes are those of the messages as JSON, in both directions. */
export interface RepairCounts {
  /** Questions that a peer has answered. */
  readonly exchanges: number;
  /** Hashes of ranges of keys. */
  readonly hashesCompared: number;
  /** Hashes of single keys. */
  readonly keysCompared: number;
  readonly bytesCompared: number;
  /** Keys that the versions of a peer have changed. */
  readonly keysCopied: number;
  /** For all keys that differed, also those of which the peer had less. */
  readonly bytesCopied: number;
  readonly tombstonesCollected: number;
}

export const noRepairCounts: RepairCounts = {
  exchanges: 0,
  hashesCompared: 0,
  keysCompared: 0,
  bytesCompared: 0,
  keysCopied: 0,
  bytesCopied: 0,
  tombstonesCollected: 0,
};

const names = Object.keys(noRepairCounts) as readonly (keyof RepairCounts)[];

export function addRepairCounts(a: RepairCounts, b: Partial<RepairCounts>): RepairCounts {
  const sum = { ...noRepairCounts };
  for (const name of names) sum[name] = a[name] + (b[name] ?? 0);
  return sum;
}
