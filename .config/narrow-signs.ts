import { readFile } from 'node:fs/promises';
import type { Plugin } from 'esbuild';
import { narrowSigns } from '../src/app/text/line.ts';

/** The tests for ASCII in the code that measures a row, and in the code that finds where a row has changed. */
const fastPaths = [
  { file: /\/string-width\/index\.js$/, asciiOnly: String.raw`/^[\u0020-\u007E]*$/` },
  { file: /\/ink\/build\/line-update\.js$/, asciiOnly: '/^[ -~]*$/u' },
];

/**
 * Ink measures and compares each row of each frame, which is fast only for ASCII. One `─` makes it split the whole row
 * into graphemes, which is a third of the cost of a frame at 200×60. This adds the signs of the screens to its fast paths.
 */
export const withNarrowSigns: Plugin = {
  name: 'narrow-signs',
  setup(bundler) {
    for (const { file, asciiOnly } of fastPaths) {
      bundler.onLoad({ filter: file }, async ({ path }) => {
        const source = await readFile(path, 'utf8');
        if (!source.includes(asciiOnly))
          throw new Error(`${path} has changed its fast path. Adapt .config/narrow-signs.ts.`);
        return { contents: source.replace(asciiOnly, () => String(narrowSigns)) };
      });
    }
  },
};
