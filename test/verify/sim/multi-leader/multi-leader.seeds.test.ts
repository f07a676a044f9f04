// @module-tag full
import { expect, test } from 'vitest';
import type { RefusedCode } from '../../../../src/replication/requests/request.ts';
import { regionActions } from '../../../../src/verify/sim/multi-leader/operator.ts';
import { hunt } from '../planted/hunt.ts';
import { plant } from '../planted/plant.ts';
import { isLongRun, testSeeds } from '../seeds.ts';
import type { EventName } from '../../../../src/replication/events/event.ts';
import { smallWindows } from './planted/bugs.ts';
import { runSim } from '../run-sim.ts';

const marks: readonly (EventName | `refused ${RefusedCode}`)[] = [
  'conflict',
  'handler-failed',
  'rerouted',
  'stamp-ignored',
  'state-merged',
  'salvaged',
  'rewound',
  'recovered',
  'refused conflict',
  'refused not-confirmed',
  'refused not-home',
  'refused not-leader',
  'refused bad-edit',
];

testSeeds('multi-leader', {
  marks,
  never: ['stopped', 'hop-limit', 'refused unsupported'],
  actions: regionActions,
  share: 0.5,
});

// Few drawn seeds have followers, a short log and a lost disk together.
test('the rules hold while followers copy snapshots, and are promoted', () => {
  const options = {
    regions: { of: { n1: 'a', n2: 'a', n3: 'b' }, latencyMs: { a: { a: 0, b: 1 }, b: { a: 1, b: 0 } } },
    modeOptions: { 'log-keep': '1KB' },
    chaos: { kinds: ['wipe', 'promote', 'isolate'], gapMs: [300, 1500], lastsMs: [100, 1000] },
  } as const;
  const { failure, marks: reached } = runSim({ mode: 'multi-leader', seed: 1, seeds: 10, nodes: 3, options });
  expect(failure).toBeNull();
  expect(reached['snapshot-installed']).toBeGreaterThan(0);
});

test('the rules hold while the windows are full, and the topology changes', async () => {
  const seeds = Array.from({ length: isLongRun ? 40 : 10 }, (_, i) => i + 1);
  const load = await plant([smallWindows]);
  expect([...hunt('multi-leader', smallWindows, seeds, load)]).toEqual([]);
});
