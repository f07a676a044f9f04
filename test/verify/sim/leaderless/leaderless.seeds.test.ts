import type { TraceName } from '../../../../src/replication/protocol.ts';
import type { RefusedCode } from '../../../../src/replication/request.ts';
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
