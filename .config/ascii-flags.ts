import { readFile } from 'node:fs/promises';
import type { Plugin } from 'esbuild';

/**
 * commander tests the declaration of each option with a class of Unicode, which V8 needs milliseconds to compile.
 * replab declares its options in ASCII, where `\w` is the same class.
 */
export const withAsciiFlags: Plugin = {
  name: 'ascii-flags',
  setup: (bundler) =>
    bundler.onLoad({ filter: /\/commander\/lib\/option\.js$/ }, async ({ path }) => ({
      contents: (await readFile(path, 'utf8')).replace(String.raw`\p{ID_Continue}`, String.raw`\w`),
    })),
};
