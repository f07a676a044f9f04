/**
 * The processes that tests start run the built package. From source, each would spend half a second of processor
 * time on stripping types. So this file, which each worker loads first, takes the place of src/cluster/os/entries.ts.
 * It builds at the first use, so a test that starts no process needs no build.
 */
import { readFile } from 'node:fs/promises';
import { registerHooks } from 'node:module';
import { join } from 'node:path';
import type * as Entries from '../../src/cluster/os/entries.ts';
import { buildOnce } from './built.ts';
import { root } from './root.ts';

function findBuilt(file: string): string {
  buildOnce();
  return join(root, 'dist', file);
}

export const entryFile: typeof Entries.entryFile = (name) =>
  findBuilt(name === 'node' ? 'node.cjs' : `${name}.js`);

export const readBuilt: typeof Entries.readBuilt = (name) => readFile(findBuilt(name), 'utf8');

registerHooks({
  resolve: (specifier, context, next) =>
    specifier.endsWith('/entries.ts')
      ? { url: import.meta.url, shortCircuit: true }
      : next(specifier, context),
});
