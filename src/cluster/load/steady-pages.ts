import { isDeepStrictEqual } from 'node:util';
import type { FinalReading } from '../client/load-rules.ts';
import type { FinalPage } from '../../verify/history/value.ts';

type Pages = readonly (FinalPage | null)[];

const maxRepeats = 3;

/**
 * Reads a page for each node of the readings. A write whose client has given up can take effect between the reads of
 * two nodes. So a difference counts only if the same nodes are still settled (`planAgain`), and then show it again.
 * Null: the data did not stand still.
 */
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
