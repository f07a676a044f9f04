import { once } from 'node:events';
import type { FromSimWorker, ToSimWorker } from '../../../../src/verify/sim/worker.ts';
import type { StartWithBug } from './plant.ts';
import { requestOf, type Planted } from './planted.ts';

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
  start: StartWithBug,
): Promise<ReadonlyMap<string, Find>> {
  const broken = new Map<string, Find>();
  const worker = start(one);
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
