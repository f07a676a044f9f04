import { expect, test } from 'vitest';
import { runSeed } from '../../../../src/verify/sim/run.ts';
import type { Boot, Input, TraceName } from '../../../../src/replication/protocol.ts';
import { SingleLeaderReplica } from '../../../../src/replication/single-leader/replica/replica.ts';
import { runnableSingleLeader } from '../../../../src/replication/single-leader/runnable.ts';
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

const logMarks = [
  'logical log: write',
  'statement log: write',
  'trigger log: write',
  'statement log: snapshot instead of undo',
  'trigger log: snapshot instead of undo',
];

/** No log diverges. */
const never: readonly TraceName[] = ['halted'];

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

// The seeds above have too few clients to begin a batch.
test('the rules hold while a leader sends its writes in batches', { timeout: 120_000 + seeds * 250 }, () => {
  let batchTimers = 0;
  class Watched extends SingleLeaderReplica {
    override step(input: Input) {
      if (input.type === 'timer' && input.name === 'batch') batchTimers += 1;
      return super.step(input);
    }
  }
  const mode = { ...runnableSingleLeader, create: (boot: Boot) => new Watched(boot) };
  const habits = { identified: 0.5, fenced: 0.5, pinned: 0, sessions: 0 };
  const options = {
    faultsMs: 1000,
    regions: null,
    modeOptions: { sync: 'none', 'log-keep': '8KB' },
    network: { latencyMs: [0.1, 1], loss: 0.005, duplicate: 0.01, reorder: 0.01, backoffMs: [5, 50] },
    node: { dispatchMs: [0, 2], commitMs: [1, 15], batch: [64, 256] },
    workload: { ...habits, clients: 50, keys: 40, thinkMs: [0, 2], timeoutMs: 200, valueChars: [1, 40] },
    chaos: { kinds: ['kill', 'isolate', 'switchover', 'promote-forced'], gapMs: [50, 200], lastsMs: [5, 50] },
  } as const;
  for (let seed = 1; seed <= Math.max(3, seeds / 40); seed += 1) {
    const { failure } = runSeed({ mode: 'single-leader', seed, nodes: 3, options }, seed, { mode });
    expect(failure, `seed ${seed}`).toBeNull();
  }
  expect(batchTimers).toBeGreaterThan(10);
});

test.for([7696, 8055])('seed %i: two distant followers do not replace each other for ever', (seed) => {
  expect(runSeed({ mode: 'single-leader', seed, log: 'logical' }, seed).failure).toBeNull();
});
