import { readFile } from 'node:fs/promises';
import type { Plugin } from 'esbuild';
import { narrowSigns } from '../src/app/text/line.ts';

const asciiOnly = String.raw`/^[\u0020-\u007E]*$/`;

/**
 * Ink measures each row of each frame with string-width, which is fast only for ASCII. One `─` makes it split the whole row
 * into graphemes, which is a third of the cost of a frame at 200×60. This adds the signs of the screens to its fast path.
 */
export const withNarrowSigns: Plugin = {
  name: 'narrow-signs',
  setup: (bundler) =>
    bundler.onLoad({ filter: /\/string-width\/index\.js$/ }, async ({ path }) => {
      const source = await readFile(path, 'utf8');
      if (!source.includes(asciiOnly))
        throw new Error(`${path} has changed its fast path. Adapt .config/narrow-signs.ts.`);
      return { contents: source.replace(asciiOnly, () => String(narrowSigns)) };
    }),
};
