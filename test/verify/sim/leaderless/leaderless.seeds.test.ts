// @module-tag full
import { expect, test } from 'vitest';
import { isBundle } from '../../../../src/replication/leaderless/bundles.ts';
import { LeaderlessReplica } from '../../../../src/replication/leaderless/replica.ts';
import type { Boot, Input } from '../../../../src/replication/protocol.ts';
import type { RefusedCode } from '../../../../src/replication/requests/request.ts';
import { runnableModes } from '../../../../src/replication/replicas.ts';
import { runSeed } from '../../../../src/verify/sim/run.ts';
import { testSeeds } from '../seeds.ts';
import { leaderlessActions } from '../../../../src/verify/sim/leaderless/operator.ts';
import type { EventName } from '../../../../src/replication/events/event.ts';
import { crowd, straying } from './planted/conditions.ts';
import { runSim } from '../run-sim.ts';

const marks: readonly (EventName | RefusedCode | 'siblings')[] = [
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
const never: readonly (EventName | RefusedCode)[] = ['stopped', 'unsupported'];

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

// The seeds above have so few clients that bundles are rare.
test('the rules hold while messages travel in bundles', () => {
  const bundled = new Set<string>();
  class Watched extends LeaderlessReplica {
    override step(input: Input) {
      if (input.type === 'message' && isBundle(input.message)) bundled.add(input.message.class);
      return super.step(input);
    }
  }
  const mode = { ...runnableModes.leaderless, create: (boot: Boot) => new Watched(boot) };
  const options = {
    ...straying,
    modeOptions: {},
    workload: { ...crowd.workload!, clients: 40, keys: 30 },
    node: { dispatchMs: [0, 5], commitMs: [10, 30], batch: [64, 256] },
  } as const;
  for (let seed = 1; seed <= 3; seed += 1)
    expect(
      runSeed({ mode: 'leaderless', seed, nodes: 4, steps: 300, options }, seed, { mode }).failure,
    ).toBeNull();
  expect([...bundled].toSorted()).toEqual(['fetch', 'fetched', 'store', 'stored']);
});
