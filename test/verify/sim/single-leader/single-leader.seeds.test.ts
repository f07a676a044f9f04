import { expect, test } from 'vitest';
import { runSeed } from '../../../../src/verify/sim/run.ts';
import type { TraceName } from '../../../../src/replication/protocol.ts';
import { operatorActions } from '../../../../src/verify/sim/single-leader/operator.ts';
import { seeds, testSeeds } from '../seeds.ts';

const marks: readonly (TraceName | 'behind' | 'write-lost')[] = [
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

/** Only about one seed in 2,000 gets there, so only `npm run test:long` asks for it. */
const rareMarks: readonly TraceName[] = seeds >= 2000 ? ['writes-resumed'] : [];

const logMarks = [
  'logical log: write',
  'statement log: write',
  'trigger log: write',
  'statement log: snapshot instead of undo',
  'trigger log: snapshot instead of undo',
];

/** No log diverges. */
const never: readonly TraceName[] = ['halted'];

testSeeds('single-leader', { marks: [...marks, ...rareMarks, ...logMarks], never, actions: operatorActions });

test.for([7696, 8055])('seed %i: two distant followers do not replace each other for ever', (seed) => {
  expect(runSeed({ mode: 'single-leader', seed, log: 'logical' }, seed).failure).toBeNull();
});
