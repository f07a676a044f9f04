import { runInNewContext } from 'node:vm';
import type { SimReport } from '../../../../src/verify/sim/report.ts';
import type { LoadWithBug } from './plant.ts';
import { requestOf, type Planted } from './planted.ts';
import { testLimitMs } from '../../../support/limits.ts';

/** A seed, and how many turns it took to break a rule. */
export interface Find {
  readonly seed: number;
  readonly steps: number;
}

/**
 * Runs seeds, in the order given, on code that has the bug in it. It ends when every rule in
 * `caughtBy` was broken. Answers with the shortest run that broke each rule.
 */
export function hunt(
  mode: string,
  one: Planted,
  seeds: readonly number[],
  load: LoadWithBug,
): ReadonlyMap<string, Find> {
  const broken = new Map<string, Find>();
  const { runSeed } = load(one);
  for (const seed of seeds) {
    if (one.caughtBy.every((rule) => broken.has(rule))) break;
    const run = (): SimReport => runSeed(requestOf(mode, one, seed), seed);
    // A bug may loop for ever, and the time limit of a test cannot stop that.
    const { failure } = runInNewContext('run()', { run }, { timeout: testLimitMs }) as SimReport;
    if (failure === null) continue;
    const { invariant, step: steps } = failure;
    if (steps < (broken.get(invariant)?.steps ?? Infinity)) broken.set(invariant, { seed, steps });
  }
  return broken;
}
