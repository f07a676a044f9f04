import { expect, test } from 'vitest';
import { judgeChaos } from '../../../../src/app/commands/checks/chaos/chaos-text.ts';
import type { ChaosRun, CheckedLoad, RanStep } from '../../../../src/app/commands/checks/chaos/run-chaos.ts';

/** A load that `check` calls valid, with these verdicts of its claims. */
function makeLoad(verdicts: Readonly<Record<string, string>>): CheckedLoad {
  const claims = Object.entries(verdicts).map(([name, verdict]) => ({ name, verdict, promise: null }));
  return { verdict: 'valid', claims } as unknown as CheckedLoad;
}

const fault = { line: 'kill n1', isOptional: false, error: null } as RanStep;
const converged = makeLoad({ convergence: 'valid' });
const run: ChaosRun = { steps: [fault], loads: [converged], crashed: [], notRecovered: null };

test.for<[string, string, Partial<ChaosRun>]>([
  ['valid', 'a fault struck and the replicas converged', {}],
  [
    'unknown',
    'one load could not decide convergence',
    { loads: [converged, makeLoad({ convergence: 'unknown' })] },
  ],
  ['unknown', 'a load did not check convergence', { loads: [makeLoad({ linearizable: 'valid' })] }],
  ['unknown', 'the cluster did not recover', { notRecovered: 'n1 is down' }],
  ['unknown', 'no fault struck', { steps: [{ ...fault, error: 'refused' }] }],
  ['violated', 'a node crashed', { crashed: ['n1'], notRecovered: 'n1 is down' }],
])('a run of chaos is %s if %s', ([verdict, , changes]) => {
  expect(judgeChaos({ ...run, ...changes }).verdict).toBe(verdict);
});
