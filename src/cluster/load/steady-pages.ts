/**
 * Reads the final values of a load at several nodes, without mistaking a late write for divergence. A *page* has all values
 * of one node.
 *
 * A write whose client has timed out can take effect between the reads of n1 and n2, and then their pages differ. So a
 * difference counts only if the same nodes are still caught up, and a second read returns the same pages.
 */
import { isDeepStrictEqual } from 'node:util';
import type { FinalReading } from '../client/load-rules.ts';
import type { FinalPage } from '../../verify/history/value.ts';

type Pages = readonly (FinalPage | null)[];

const maxRepeats = 3;

/** Returns one page for each node. `planAgain` lists the nodes that are caught up now. Null: the data kept changing. */
export async function readSteadyPages(
  readings: readonly FinalReading[],
  prefix: string,
  planAgain: () => Promise<readonly FinalReading[]>,
): Promise<Pages | null> {
  const readAll = async (): Promise<Pages> => {
    const all: (FinalPage | null)[] = [];
    for (const { read } of readings) all.push(...(await read(prefix)));
    return all;
  };
  let pages = await readAll();
  for (let repeats = 0; differ(pages); repeats += 1) {
    if (repeats === maxRepeats) return null;
    const settled = new Set((await planAgain()).flatMap(({ nodes }) => nodes));
    const before = pages;
    pages = await readAll();
    const areSettled = readings.every(({ nodes }) => nodes.every((node) => settled.has(node)));
    if (areSettled && isDeepStrictEqual(before, pages)) break;
  }
  return pages;
}

function differ(pages: Pages): boolean {
  const [first, ...others] = pages.filter((page) => page !== null);
  return others.some((page) => !isDeepStrictEqual(page, first));
}
