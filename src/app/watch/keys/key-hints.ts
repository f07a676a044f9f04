/*
 * A footer has more keys than a narrow terminal has room for. Keys give way from the end, and the essential ones last.
 * Of `w write`, `l load` and the essential `x kill`, 17 columns keep `w write  x kill`.
 */
import { widthOf } from '../../text/line.ts';

/** A key in the footer. `does` is empty for a word that the user types. */
export interface KeyHint {
  readonly name: string;
  readonly does: string;
  readonly isEssential?: boolean;
}

/** The text after the name of a key. */
export function describeKey({ does }: KeyHint): string {
  return does === '' ? ' ' : ` ${does} `;
}

export function widthOfKeys(keys: readonly KeyHint[]): number {
  return widthOf(keys.map((key) => ` ${key.name}${describeKey(key)}`).join(''));
}

/** The keys that fit into `width` cells, in their order. One key always stays. */
export function fitKeys(keys: readonly KeyHint[], width: number): readonly KeyHint[] {
  const kept = [...keys];
  while (kept.length > 1 && widthOfKeys(kept) > width) {
    // If all keys are essential, the index -1 removes the last one.
    kept.splice(
      kept.findLastIndex(({ isEssential }) => isEssential !== true),
      1,
    );
  }
  return kept;
}
