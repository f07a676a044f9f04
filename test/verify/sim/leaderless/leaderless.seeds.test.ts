import { expect, test } from 'vitest';
import type { TraceName } from '../../../../src/replication/protocol.ts';
import type { RefusedCode } from '../../../../src/replication/request.ts';
import { runSim } from '../../../../src/verify/sim/run.ts';
import { testSeeds } from '../seeds.ts';
import { leaderlessActions } from '../../../../src/verify/sim/leaderless/operator.ts';

const marks: readonly (TraceName | RefusedCode | 'siblings')[] = [
  'suspected',
  'unsuspected',
  'write-unknown',
  'recovered',
  'siblings',
  'unavailable',
  'turn-failed',
  'hints-delivered',
  'hints-expired',
  'repaired',
  'tombstones-collected',
  'partitions-dropped',
];

/** Clients ask for nothing that this mode cannot do, and nothing ends a replica. */
const never: readonly (TraceName | RefusedCode)[] = ['stopped', 'unsupported'];

testSeeds('leaderless', { marks, never, actions: leaderlessActions, share: 0.5 });

// The seeds above allow this refusal, because a key can move after a client has named its replicas.
test('no request is refused as bad-quorum while the nodes stay the same', () => {
  const chaos = {
    kinds: ['kill', 'isolate', 'set', 'repair'],
    gapMs: [200, 600],
    lastsMs: [100, 1000],
  } as const;
  const report = runSim({ mode: 'leaderless', seed: 1, seeds: 20, options: { chaos } });
  expect(report.failure).toBeNull();
  expect(report.marks['unavailable']).toBeGreaterThan(0);
  expect(report.marks).not.toHaveProperty('bad-quorum');
});
