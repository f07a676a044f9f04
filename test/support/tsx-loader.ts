/** Node.js strips types, but runs no JSX. Tests and `npm run picture` load this file first, so that esbuild compiles each `.tsx`. */
import { readFileSync } from 'node:fs';
import { createRequire, registerHooks } from 'node:module';
import type * as Esbuild from 'esbuild';

registerHooks({
  load(url, context, next) {
    if (!url.endsWith('.tsx')) return next(url, context);
    // Most tests load no component, and need no esbuild.
    const { transformSync } = createRequire(import.meta.url)('esbuild') as typeof Esbuild;
    const options = { loader: 'tsx', jsx: 'automatic', sourcefile: url, sourcemap: 'inline' } as const;
    const { code } = transformSync(readFileSync(new URL(url), 'utf8'), options);
    return { format: 'module', source: code, shortCircuit: true };
  },
});
