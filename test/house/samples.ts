/**
 * Keeps the manual's samples of output true. A sample is a `text` or `console` block, and `markdown.test.ts` fails
 * unless some test names it in a call of `expectSample` or `findSample`, with two string literals.
 */
import { expect } from 'vitest';
import { listFencedBlocks } from './markdown.ts';
import { missingLines } from './transcripts.ts';

/** Such as `476ms`, `0.7s` or `1m 5s`. */
const duration = /\b\d+(?:\.\d+)?(?:ms|s|m)(?: ?\d+s)?\b/g;

export function listSamples(page: string): string[] {
  return listFencedBlocks(page).flatMap(({ language, text }) =>
    /^(text|console)$/.test(language) ? [text] : [],
  );
}

/** The only sample of the page that contains `marker`. */
export function findSample(page: string, marker: string): string {
  const found = listSamples(page).filter((sample) => sample.includes(marker));
  if (found.length !== 1) throw new Error(`${found.length} samples of ${page} contain "${marker}".`);
  return found[0]!;
}

/**
 * Expects the lines of a sample in the output of a real run, in their order. The sample shows the numbers of one run, so
 * its durations match any text, and so do its parts that `varying` names, such as `15 probes`. Its `$ ` lines are commands.
 */
export function expectSample(
  page: string,
  marker: string,
  output: string,
  varying: (string | RegExp)[] = [],
): void {
  let pattern = findSample(page, marker).replaceAll(/^\$ .*\n/gm, '');
  for (const part of [...varying, duration]) pattern = pattern.replaceAll(part, '…');
  expect(missingLines(pattern, output), output).toEqual([]);
}
