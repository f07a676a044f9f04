// `import … from 'replab'`, if this Node.js can run it and it is built.
import { createRequire } from 'node:module';
import { whyNotBuilt, whyTooOld } from './needs.js';

const refusal = whyTooOld() || whyNotBuilt();
if (refusal !== null) throw new Error(refusal);

// Not `await import`: `require('replab')` works only where no module waits.
const library = /** @type {typeof import('../src/app/main/library/index.ts')} */ (
  createRequire(import.meta.url)('../dist/library.js')
);
export const { Cluster, ReplabError } = library;
