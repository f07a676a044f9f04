import { join, relative } from 'node:path';
import type { Plugin } from 'esbuild';

/**
 * Keeps the modules that every command loads in few chunks. esbuild makes a chunk for each set of lazy imports that reach
 * a module, and Node.js pays for each file. So each lazy import also imports `core`, which the command has loaded already.
 * The lazy imports in `start` stay as they are, because they come before the core.
 */
export function withCommonCore(core: readonly string[], start: string): Plugin {
  const namespace = 'lazy';
  return {
    name: 'common-core',
    setup(bundler) {
      const root = bundler.initialOptions.absWorkingDir!;
      bundler.onResolve({ filter: /^\..*\.ts$/ }, ({ kind, path, importer, resolveDir }) =>
        kind === 'dynamic-import' && importer !== join(root, start)
          ? { namespace, path: relative(root, join(resolveDir, path)) }
          : undefined,
      );
      bundler.onLoad({ filter: /./, namespace }, ({ path }) => ({
        contents: [...core.map((one) => `import './${one}';`), `export * from './${path}';`].join('\n'),
        resolveDir: root,
      }));
    },
  };
}
