import { readFile } from 'node:fs/promises';
import type { Plugin } from 'esbuild';

const cacheOfOneFrame = 'caches = new OutputCaches();';

/** Enough for some frames of 60 rows. */
const maxRows = 500;

/**
 * Ink splits each row into styled characters, and forgets the result after the frame. Most rows of a dashboard stay the same
 * from one frame to the next, so this lets frames share Ink's cache until it is full.
 */
export const withRowCache: Plugin = {
  name: 'row-cache',
  setup: (bundler) =>
    bundler.onLoad({ filter: /\/ink\/build\/output\.js$/ }, async ({ path }) => {
      const source = await readFile(path, 'utf8');
      if (!source.includes(cacheOfOneFrame))
        throw new Error(`${path} has changed its cache. Adapt .config/row-cache.ts.`);
      const sharedCache = `caches = shared = shared?.styledChars.size < ${maxRows} ? shared : new OutputCaches();`;
      return { contents: `let shared;\n${source.replace(cacheOfOneFrame, sharedCache)}` };
    }),
};
