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
    pastDigests: [],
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

/** The status of a node's first disk. A number is a log of that many entries of the epoch 1@n1. */
export function followerOf(
  node: NodeId,
  log: LogShape | number = 9,
  over: Partial<SingleLeaderStatus> = {},
): SingleLeaderStatus {
  const shape: LogShape = typeof log === 'number' ? [[epochOf(1, 'n1'), log]] : log;
  return statusOf(log === 0 ? [] : shape, { disk: diskOf(node), ...over });
}

export function leaderOf(
  node: NodeId,
  log: LogShape | number = 9,
  over: Partial<SingleLeaderStatus> = {},
): SingleLeaderStatus {
  return followerOf(node, log, { role: 'leader', ...over });
}

/** The log after `node` took over as epoch 2 with the first `kept` entries of 1@n1. */
export function takenOver(node: NodeId, kept: number): LogShape {
  return [
    [epochOf(1, 'n1'), kept],
    [epochOf(2, node), kept + 1],
  ];
}

/** Members that all vote with their first disks, except those that are joining. */
export function membersOf(members: readonly NodeId[], joining: readonly NodeId[] = []) {
  const voters = members.filter((id) => !joining.includes(id)).map((id) => diskOf(id));
  return { membership: { members, joining, voters } };
}
