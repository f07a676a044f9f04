import { expect, test } from 'vitest';
import { replicationModes } from '../../../src/replication/modes.ts';
import { runSim } from './run-sim.ts';

/** The seeds of `npm test`. The files of the modes begin with seed 1, and not even `npm run test:long` gets this far. */
const slice = { seed: 1_000_001, seeds: 10 };

test.for(replicationModes.map(({ name }) => name))('%s: every rule holds in a slice of seeds', (mode) => {
  const { failure, replay, seeds } = runSim({ mode, ...slice });
  expect(failure, `${replay}\n${failure?.invariant}\n${failure?.tail.join('\n')}`).toBeNull();
  expect(seeds).toBe(slice.seeds);
});
