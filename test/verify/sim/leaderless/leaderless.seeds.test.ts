import { expect, test } from 'vitest';
import type { TraceName } from '../../../../src/replication/protocol.ts';
import type { RefusedCode } from '../../../../src/replication/request.ts';
import { runSeed } from '../../../../src/verify/sim/run.ts';
import { testSeeds } from '../seeds.ts';

const marks: readonly (TraceName | RefusedCode | 'siblings')[] = [
  'suspected',
  'unsuspected',
  'write-unknown',
  'recovered',
  'siblings',
  'unavailable',
  'turn-failed',
];

/** Clients ask for nothing that this mode cannot do, and nothing ends a replica. */
const never: readonly (TraceName | RefusedCode)[] = ['stopped', 'unsupported', 'bad-quorum'];

testSeeds('leaderless', { marks, never, actions: [], share: 0.25 });

test('the judge knows a forwarded write that its only home replaced in the same turn', () => {
  const seed = 12_925;
  expect(runSeed({ mode: 'leaderless', seed }, seed).failure).toBeNull();
});
