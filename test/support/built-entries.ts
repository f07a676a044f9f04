/**
 * The processes that tests start run the built package. From source, each would spend half a second of processor
 * time on stripping types. So this file, which each worker loads first, takes the place of src/cluster/os/entries.ts.
 */
import { registerHooks } from 'node:module';
import { join } from 'node:path';
import type { entryFile as fromSource } from '../../src/cluster/os/entries.ts';
import { root } from './root.ts';

export const entryFile: typeof fromSource = (name) =>
  join(root, 'dist', name === 'node' ? 'node.cjs' : `${name}.js`);

registerHooks({
  resolve: (specifier, context, next) =>
    specifier.endsWith('/entries.ts')
      ? { url: import.meta.url, shortCircuit: true }
      : next(specifier, context),
});
