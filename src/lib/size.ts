const unitBytes = { B: 1, KB: 1000, MB: 1_000_000, GB: 1_000_000_000 } as const;
type Unit = keyof typeof unitBytes;

/** Parses a size such as `1.5MB` (decimal units) to bytes; null when it is not valid. */
export function parseSize(text: string): number | null {
  const match = /^(\d{1,12}(?:\.\d{1,3})?)(B|[kK]B|MB|GB)$/.exec(text);
  return match === null ? null : Math.round(Number(match[1]) * unitBytes[match[2]!.toUpperCase() as Unit]);
}

/** The shortest text that parses back to the same size. */
export function exactSize(size: number): string {
  const units = Object.entries(unitBytes).toReversed();
  // `parseSize` accepts three decimals.
  const [unit, bytes] = units.find(([, one]) => size >= one && (size * 1000) % one === 0) ?? ['B', 1];
  return `${size / bytes}${unit}`;
}

/** A rounded size for people: `512 B`, `2.1 MB`. */
export function describeBytes(size: number): string {
  const [unit, bytes] = Object.entries(unitBytes).findLast(([, one]) => size >= one) ?? ['B', 1];
  return `${(size / bytes).toFixed(bytes === 1 ? 0 : 1)} ${unit}`;
}
