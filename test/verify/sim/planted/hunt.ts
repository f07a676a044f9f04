import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import { build, type Plugin } from 'esbuild';
import type { FromSimWorker, ToSimWorker } from '../../../../src/verify/sim/worker.ts';
import { root } from '../../../support/root.ts';
import { requestOf, type Edit, type Planted } from './planted.ts';

/** A seed, and how many turns it took to break a rule. */
export interface Find {
  readonly seed: number;
  readonly steps: number;
}

/**
 * Runs seeds in a thread, in the order given, on code that has the bug in it. It ends when every rule in
 * `caughtBy` was broken. Answers with the shortest run that broke each rule.
 */
export async function hunt(
  mode: string,
  one: Planted,
  seeds: readonly number[],
  dir: string,
): Promise<ReadonlyMap<string, Find>> {
  const broken = new Map<string, Find>();
  const worker = new Worker(await buildWorker(one, dir), { execArgv: [] });
  try {
    for (const seed of seeds) {
      if (one.caughtBy.every((rule) => broken.has(rule))) break;
      const message: ToSimWorker = { request: requestOf(mode, one, seed), seed };
      worker.postMessage(message);
      const [{ report }] = (await once(worker, 'message')) as [FromSimWorker];
      if (report.failure === null) continue;
      const { invariant, step: steps } = report.failure;
      if (steps < (broken.get(invariant)?.steps ?? Infinity)) broken.set(invariant, { seed, steps });
    }
  } finally {
    await worker.terminate();
  }
  return broken;
}

/**
 * The thread that runs seeds, in one file. Built, since Node.js takes half a second to strip the types of all
 * its modules, for each thread again.
 */
async function buildWorker({ bug, edits }: Planted, dir: string): Promise<URL> {
  const outfile = join(dir, `${bug.replaceAll(/\W+/g, '-')}.mjs`);
  const editsOf = (path: string): readonly Edit[] =>
    edits.filter(([file]) => join(root, 'src', file) === path);
  const plant: Plugin = {
    name: 'plant',
    setup({ onLoad }) {
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const here = editsOf(path);
        return here.length === 0
          ? null
          : { contents: withEdits(readFileSync(path, 'utf8'), here), loader: 'ts' };
      });
    },
  };
  await build({
    entryPoints: [join(root, 'src/verify/sim/worker.ts')],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node24',
    plugins: [plant],
    logLevel: 'silent',
  });
  return pathToFileURL(outfile);
}

/** Throws when the place of an edit is not there, or there twice: then the list is behind the code. */
function withEdits(source: string, edits: readonly Edit[]): string {
  let text = source;
  for (const [file, from, to] of edits) {
    const parts = text.split(from);
    if (parts.length !== 2) throw new Error(`${file} has ${parts.length - 1} places that read: ${from}`);
    text = parts.join(to);
  }
  return text;
}
