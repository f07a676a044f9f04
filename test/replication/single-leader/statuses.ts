import { diskOf, type NodeId } from '../../../src/replication/node-id.ts';
import {
  zeroPosition,
  type Epoch,
  type EpochStart,
  type Position,
} from '../../../src/replication/log/position.ts';
import type { SingleLeaderStatus } from '../../../src/replication/single-leader/status.ts';

/** `epochOf(2, 'n3')` is 2@n3. */
export function epochOf(number: number, node: NodeId, life = 1): Epoch {
  return { number, disk: diskOf(node, life) };
}

/** A log by its epochs, each with the index it ends at: `[[1@n1, 9], [2@n2, 12]]`. */
export type LogShape = readonly (readonly [Epoch, number])[];

export function statusOf(log: LogShape, over: Partial<SingleLeaderStatus> = {}): SingleLeaderStatus {
  const [epoch, index] = log.at(-1) ?? [zeroPosition.epoch, 0];
  const last: Position = { epoch, index };
  const epochs: readonly EpochStart[] = log.map(([one], i) => ({
    epoch: one,
    firstIndex: (log[i - 1]?.[1] ?? 0) + 1,
  }));
  return {
    role: 'follower',
    epoch,
    leader: null,
    received: last,
    durable: last,
    applied: last,
    committed: last,
    acknowledged: [],
    discarded: [],
    chain: 7,
    base: zeroPosition,
    epochs,
    logBytes: index * 100,
    digest: { kind: 'rows', at: last, value: 42 },
    keys: 3,
    suspects: [],
    stopped: null,
    rewinding: false,
    keptOut: false,
    hasSubset: false,
    halt: null,
    openTransactions: 0,
    settings: { sync: '1' },
    settingsAt: index === 0 ? 0 : 2,
    pending: 0,
    degraded: false,
    disk: diskOf('n1'),
    voted: over.epoch ?? epoch,
    membership: { members: ['n1', 'n2', 'n3'], joining: [], voters: [1, 2, 3] },
    established: over.role === 'leader',
    lease: null,
    candidate: false,
    rival: null,
    takeover: null,
    copy: null,
    holding: false,
    followers: [],
    ...over,
  };
}
