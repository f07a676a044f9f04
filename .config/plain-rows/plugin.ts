import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Plugin } from 'esbuild';

const drawsGrid = '    get() {\n';

/** Lets Ink try `joinRows` before it draws a frame cell by cell. */
export const withPlainRows: Plugin = {
  name: 'plain-rows',
  setup: (bundler) =>
    bundler.onLoad({ filter: /\/ink\/build\/output\.js$/ }, async ({ path }) => {
      const source = await readFile(path, 'utf8');
      if (!source.includes(drawsGrid))
        throw new Error(`${path} has no method get(). Adapt .config/plain-rows/plugin.ts.`);
      const importLine = `import { joinRows } from ${JSON.stringify(join(import.meta.dirname, 'join-rows.ts'))};`;
      const triesRows = 'get() { return joinRows(this) ?? this.drawGrid(); }\ndrawGrid() {\n';
      return { contents: `${importLine}\n${source.replace(drawsGrid, triesRows)}` };
    }),
};
