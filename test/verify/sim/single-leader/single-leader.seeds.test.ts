// @module-tag full
import { expect, test } from 'vitest';
import { runSeed } from '../../../../src/verify/sim/run.ts';
import { operatorActions } from '../../../../src/verify/sim/single-leader/operator.ts';
import { testSeeds } from '../seeds.ts';
import type { EventName } from '../../../../src/replication/events/event.ts';

const marks: readonly (EventName | 'behind' | 'write-lost')[] = [
  'promoted',
  'writes-held',
  'stepped-down',
  'failover-detected',
  'failover-chosen',
  'failover-reconfigured',
  'voted',
  'lease-lapsed',
  'lease-renewed',
  'split-brain-seen',
  'safety-catch',
  'members',
  'following',
  'subscribed',
  'suspected',
  'unsuspected',
  'rewound',
  'discarded',
  'write-unknown',
  'sync-lost',
  'sync-degraded',
  'sync-restored',
  'designated',
  'config',
  'recovered',
  'behind',
  'write-lost',
];

const logMarks = [
  'logical log: write',
  'statement log: write',
  'trigger log: write',
  'statement log: snapshot instead of undo',
  'trigger log: snapshot instead of undo',
];

/** No log diverges. */
const never: readonly EventName[] = ['halted'];

testSeeds('single-leader', { marks: [...marks, ...logMarks], never, actions: operatorActions });

// Drawn seeds seldom get there: a switchover must be given up while the old leader still leads.
test('coverage: writes-resumed happened', () => {
  const chaos = { kinds: ['switchover', 'pause'], gapMs: [20, 200], lastsMs: [1500, 6000] } as const;
  const resumes = (seed: number): boolean => {
    const { failure, marks: reached } = runSeed(
      { mode: 'single-leader', seed, options: { faultsMs: 8000, chaos } },
      seed,
    );
    expect(failure).toBeNull();
    return 'writes-resumed' in reached;
  };
  expect(Array.from({ length: 100 }, (_, i) => i + 1).some(resumes)).toBe(true);
});

test.for([7696, 8055])('seed %i: two distant followers do not replace each other for ever', (seed) => {
  expect(runSeed({ mode: 'single-leader', seed, log: 'logical' }, seed).failure).toBeNull();
});
