import { join, relative } from 'node:path';
import type { Plugin } from 'esbuild';

/**
 * Keeps the modules that every command loads in few chunks. esbuild makes a chunk for each set of lazy imports that reach
 * a module, and each chunk takes time to load. So each lazy import also imports `core`, which the command has loaded already.
 * So do the `entries` that run commands.
 */
export function withCommonCore(core: readonly string[], entries: readonly string[]): Plugin {
  const namespace = 'lazy';
  return {
    name: 'common-core',
    setup(bundler) {
      const root = bundler.initialOptions.absWorkingDir!;
      bundler.onResolve({ filter: /\.ts$/ }, ({ kind, path: given, resolveDir }) => {
        const path = relative(root, join(resolveDir, given));
        const getsCore = kind === 'dynamic-import' || (kind === 'entry-point' && entries.includes(path));
        return getsCore ? { namespace, path } : undefined;
      });
      bundler.onLoad({ filter: /./, namespace }, ({ path }) => ({
        contents: [...core.map((one) => `import './${one}';`), `export * from './${path}';`].join('\n'),
        resolveDir: root,
      }));
    },
  };
}
