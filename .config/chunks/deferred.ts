import { join, relative } from 'node:path';
import type { Plugin } from 'esbuild';

/** Begins the path in the import of a deferred module. The name of its chunk follows. */
export const deferredPrefix = 'defer:';

/**
 * Loads these modules when one of their exports is first used, as `import defer` would. It suits code that synchronous
 * functions need now and then. The modules must have no side effects, and no top-level `await`.
 */
export function withDeferred(modules: readonly string[]): Plugin {
  return {
    name: 'deferred',
    setup(bundler) {
      const options = bundler.initialOptions;
      const entries = Object.fromEntries(modules.map((path, index) => [`deferred-${index}`, `./${path}`]));
      options.entryPoints = { ...(options.entryPoints as Record<string, string>), ...entries };
      const filter = new RegExp(`/(${modules.map((path) => path.split('/').at(-1)).join('|')})$`);
      bundler.onResolve({ filter, namespace: 'file' }, ({ kind, path, resolveDir }) => {
        const index = modules.indexOf(relative(options.absWorkingDir!, join(resolveDir, path)));
        if (kind !== 'import-statement' || index < 0) return undefined;
        return { path: `${deferredPrefix}deferred-${index}.js`, external: true, sideEffects: false };
      });
    },
  };
}
