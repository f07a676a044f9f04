import { availableParallelism } from 'node:os';
import { beforeAll, expect, test } from 'vitest';
import type { ModeName } from '../../../src/replication/modes.ts';
import { chaosKinds } from '../../../src/verify/sim/chaos-kinds.ts';
import type { SimReport } from '../../../src/verify/sim/report.ts';
import { runSim, runSimOn } from './run-sim.ts';
import { testLimitMs } from '../../support/limits.ts';

/** REPLAB_SEEDS is how many, REPLAB_SEED the first; package.json lets `test:long` begin after these. */
export const seeds = Number(process.env['REPLAB_SEEDS'] ?? 120);
export const isLongRun = seeds > 200;
const first = Number(process.env['REPLAB_SEED'] ?? 1);
/** No seed takes longer than a few seconds, whatever else the machine does. */
const perSeedMs = 5000;

/** The marks that these seeds must reach. Seeds that never reach a situation prove nothing about it. */
export interface Coverage {
  readonly marks: readonly string[];
  /** Marks that no seed may reach. */
  readonly never: readonly string[];
  /** The commands of the operator, in addition to the faults of every mode. */
  readonly actions: readonly string[];
  /** The part of the seeds that this mode runs; all if absent. Tests of all modes share the time that there is. */
  readonly share?: number;
}

/** Tests that seeds of a mode hold, and what they cover. */
export function testSeeds(mode: ModeName, { marks, never, actions, share = 1 }: Coverage): void {
  const own = Math.ceil(seeds * share);
  let report: SimReport;

  // The seeds of a long run need longer than the config allows a hook.
  const limitMs = Math.max(testLimitMs, own * perSeedMs);
  beforeAll(async () => {
    // Each thread compiles the simulator anew, which pays only in a long run.
    const jobs = own > 200 ? availableParallelism() : 1;
    report = await runSimOn(jobs, { mode, seed: first, seeds: own });
  }, limitMs);

  test(`${own} seeds: every rule holds after every step, and the cluster becomes whole after the heal`, () => {
    const { failure, replay } = report;
    expect(failure, `${replay}\n${failure?.invariant}\n${failure?.tail.join('\n')}`).toBeNull();
    expect(report.seeds).toBe(own);
  });

  test.for(marks)('coverage: %s happened', (mark) => {
    expect(report.marks[mark] ?? 0).toBeGreaterThan(0);
  });

  test.for(never)('%s never happened', (mark) => {
    expect(report.marks[mark] ?? 0).toBe(0);
  });

  test.for([...chaosKinds, ...actions])('coverage: the fault %s struck', (kind) => {
    expect(report.faults[kind] ?? 0).toBeGreaterThan(0);
  });

  test('coverage: frames were delivered, held and lost', () => {
    const { outdated: _, ...common } = report.messages;
    for (const count of Object.values(common)) expect(count).toBeGreaterThan(0);
  });

  // A few hundred drawn seeds can miss this: a new process must overtake the frames of the one before it.
  test('coverage: frames were refused as outdated', () => {
    const options = {
      network: { latencyMs: [1, 200], loss: 0, duplicate: 0, reorder: 0.3, backoffMs: [50, 500] },
      chaos: { kinds: ['kill-process'], gapMs: [200, 600], lastsMs: [1, 10] },
    } as const;
    const { failure, messages } = runSim({ mode, seed: 1, seeds: 2, options });
    expect(failure).toBeNull();
    expect(messages.outdated).toBeGreaterThan(0);
  });

  test('coverage: operations were acknowledged, refused and unknown', () => {
    const { ok, refused, unknown } = report.operations;
    expect(Math.min(ok, refused, unknown)).toBeGreaterThan(0);
  });
}
