import { escapeControls } from '../../lib/controls.ts';
import { pickEach } from '../../lib/paged.ts';
import type { Dataset } from '../../model/dataset.ts';
import { expiresSoon } from './masks.ts';
import { readCounters } from './sequences.ts';

/**
 * The masks hide a key that is about to expire, such as the counter of a rate limit. But expiry only lowers a count, so one
 * above that of both clean runs is still evidence.
 */
export function listFleetingExcess(
  ends: readonly [Dataset, Dataset],
  data: Dataset,
): readonly { readonly name: string; readonly sentence: string }[] {
  const [first, second, found] = [...ends, data].map((one) =>
    readCounters(pickEach(one.keys, (key) => (expiresSoon(key, one) ? key : undefined))),
  );
  return [...found!].flatMap(([name, now]) => {
    const then = first!.get(name);
    if (then === undefined || then !== second!.get(name) || now <= then) return [];
    return [{ name, sentence: `${escapeControls(name)} is ${now}; the clean run left ${then}` }];
  });
}
