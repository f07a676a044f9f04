// `import … from 'replab'`, if it is built and this Node.js can load it.
import { createRequire } from 'node:module';
import { howToBuild, isBuilt, isNewEnough, oldest } from './needs.js';

if (!isBuilt) throw new Error(`replab is not built. ${howToBuild()}`);
if (!isNewEnough(process.versions.node)) {
  throw new Error(
    `The library of replab needs Node.js ${oldest} or newer, and this is ${process.versions.node}.`,
  );
}

// Not `await import`: `require('replab')` works only where no module waits.
const library = /** @type {typeof import('../src/app/library/index.ts')} */ (
  createRequire(import.meta.url)('../dist/library.js')
);
export const { Cluster, ReplabError } = library;
