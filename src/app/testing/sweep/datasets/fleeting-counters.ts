/**
 * Finds a counter in Redis that a run of a sweep has raised too often, although the counter is about to expire.
 *
 * The comparison of data hides such a key, like the counter of a rate limit, because it may be gone when replab reads.
 * But expiry only lowers a count. So if both clean runs leave `rate:ann` at 1, a 2 is still evidence of a double write.
 */
import { escapeControls } from '../../../../lib/controls.ts';
import { pickEach } from '../../../../lib/paged.ts';
import type { Dataset } from '../../../../model/dataset.ts';
import { expiresSoon } from './masks.ts';
import { readCounters } from './sequences.ts';

/** The expiring counters that are higher in `data` than in the two clean runs (`ends`), which must agree. */
export function listFleetingExcess(
  ends: readonly [Dataset, Dataset],
  data: Dataset,
): readonly { readonly name: string; readonly sentence: string }[] {
  const [first, second, found] = [...ends, data].map((dataset) =>
    readCounters(pickEach(dataset.keys, (key) => (expiresSoon(key, dataset) ? key : undefined))),
  );
  return [...found!].flatMap(([name, value]) => {
    const expected = first!.get(name);
    if (expected === undefined || expected !== second!.get(name) || value <= expected) return [];
    return [{ name, sentence: `${escapeControls(name)} is ${value}; the clean run left ${expected}` }];
  });
}
