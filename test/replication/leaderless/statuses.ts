import type { LeaderlessStatus } from '../../../src/replication/leaderless/status.ts';
import { noRepairCounts } from '../../../src/replication/status/repair-counts.ts';
import { fiveNodes } from './solo.ts';

export const noHints = { held: {}, created: 0, delivered: 0, expired: 0, moved: 0 };

/** An idle replica that hears all nodes and agrees with them. */
export function statusOf(over: Partial<LeaderlessStatus> = {}): LeaderlessStatus {
  return {
    keys: 1,
    suspects: [],
    stopped: null,
    pending: 0,
    written: 0,
    repairs: 0,
    discarded: 0,
    partitions: [],
    heard: fiveNodes,
    shared: Object.fromEntries(fiveNodes.map((node) => [node, 7])),
    layout: 1,
    tombstones: 0,
    leftover: 0,
    hints: noHints,
    round: null,
    antiEntropy: { ...noRepairCounts, rounds: 0 },
    ...over,
  };
}

export function roundOf(id: string, over = {}): LeaderlessStatus['round'] {
  return { id, running: false, complete: [], failed: [], counts: noRepairCounts, ...over };
}
