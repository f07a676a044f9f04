import type { ChaosKind } from '../../../../../src/verify/sim/chaos-kinds.ts';
import type { LeaderlessSimOptions } from '../../../../../src/verify/sim/leaderless/options.ts';
import type { leaderlessActions } from '../../../../../src/verify/sim/leaderless/operator.ts';

type Conditions = Partial<LeaderlessSimOptions>;

/** These faults alone, one after another without a rest. */
export function only(...kinds: readonly (ChaosKind | (typeof leaderlessActions)[number])[]): Conditions {
  return { chaos: { kinds, gapMs: [50, 400], lastsMs: [200, 1500] } };
}

/** Clients that do not rest, on few keys. */
export const crowd: Conditions = {
  workload: {
    clients: 6,
    thinkMs: [0, 20],
    keys: 2,
    identified: 0.5,
    remembering: 0.5,
    levels: 0,
    named: 0,
    partitions: 256,
    deleting: 0.2,
    timeoutMs: 1000,
    valueChars: [1, 40],
  },
};

/** Frames are lost, come twice and overtake each other. */
export const straying: Conditions = {
  network: { latencyMs: [0.5, 10], loss: 0.02, duplicate: 0.2, reorder: 0.2, backoffMs: [50, 500] },
};

/** Many writes reach one home only, until a read repairs the others. */
export const forgetful: Conditions = {
  ...crowd,
  nodes: ['n1', 'n2', 'n3', 'n4', 'n5'],
  modeOptions: { n: '5', w: 'one', r: '2', 'read-repair': 'sync' },
  network: { latencyMs: [0.5, 10], loss: 0.3, duplicate: 0, reorder: 0, backoffMs: [50, 500] },
};

/** Replicas are created again all the time, and most nodes are no home of a key. */
export const failing: Conditions = {
  nodes: ['n1', 'n2', 'n3', 'n4', 'n5'],
  modeOptions: { n: '1' },
  chaos: { kinds: ['commit-unknown', 'commit-fails'], gapMs: [5, 50], lastsMs: [200, 1500] },
};

const few = {
  ...crowd.workload!,
  clients: 3,
  thinkMs: [0, 200],
  keys: 8,
  identified: 1,
  partitions: 4,
} as const;

/** Partitions last so long that stand-ins take writes, and make some. */
export const standingIn: Conditions = {
  workload: few,
  nodes: ['n1', 'n2', 'n3', 'n4', 'n5'],
  modeOptions: { n: '2', sloppy: 'on', 'election-timeout': '300ms' },
  chaos: { kinds: ['partition', 'kill'], gapMs: [500, 2000], lastsMs: [800, 2000] },
};

/** Many deletions are collected, while homes miss writes and come back with old disks. */
export const collecting: Conditions = {
  ...straying,
  workload: { ...few, remembering: 0, deleting: 0.6 },
  nodes: ['n1', 'n2', 'n3'],
  modeOptions: { 'anti-entropy': '200ms', 'read-repair': 'off', 'election-timeout': '300ms' },
  chaos: { kinds: ['kill', 'restore', 'cut'], gapMs: [300, 1500], lastsMs: [200, 1500] },
};

/** Nodes come and go, and each key has one home. */
export const moving: Conditions = {
  ...only('add-node', 'remove-node'),
  workload: { ...few, partitions: 256 },
  nodes: ['n1', 'n2', 'n3'],
  modeOptions: { n: '1' },
};

export function inMode(file: string): string {
  return `replication/leaderless/${file}.ts`;
}
