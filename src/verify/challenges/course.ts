/**
 * The challenges of the course, in which a user writes a replicated node. Each has a page in `docs/challenges/`.
 *
 * A challenge first runs its `scenarios`: scripted requests and faults. Then clients run its `workload` for `forMs`,
 * under the faults of `planFaults`. At the end, the history must meet its `demands`. For example, `one-node` kills n0
 * about 1.5 s into the load, and demands a linearizable history.
 */
import type { Rng } from '../../lib/rng.ts';
import { anyNodeKv, leaderKv, linKv, quorumKv, sessionKv } from '../workloads/messages/keys.ts';
import type { Challenge } from './challenge.ts';
import { demandClaim, writtenValues } from './claims.ts';
import { conflictingWrites, lowerValue } from './conflict-scenarios.ts';
import {
  demandEachNode,
  leaderKeepsWrites,
  limitToFaults,
  noServices,
  overwrites,
  servesDuringFaults,
} from './course-demands.ts';
import {
  delayedLeader,
  isolatedLeader,
  laggingCandidate,
  outdatedCandidate,
  restartedFollowers,
  restartedVoters,
} from './failover-scenarios.ts';
import { holdBack, shuffleNodes, type PlannedFault } from './nemesis.ts';
import { demandRecovery, serves } from './progress.ts';
import {
  delayedWrite,
  oneCoordinator,
  readDuringWrite,
  readOfOwnCopy,
  readOfTwoCopies,
  restartedCopies,
  staleNodes,
  twoCoordinators,
} from './quorum-scenarios.ts';
import { replicates } from './replication.ts';
import {
  droppedWrite,
  laggingSecondRead,
  repeatedEntry,
  restartAfterCas,
  restartedCluster,
  restartedNodes,
  shuffledWrites,
} from './scenarios.ts';
import { trueMismatches } from './single-values.ts';
import { answersReads, waitingReads } from './waiting-reads.ts';

export interface CourseChallenge extends Challenge {
  readonly summary: string;
  /** The lab that shows the idea on the built-in nodes. */
  readonly lab: string;
}

/** A fault, and the calm time before it. With a negative calm time, the fault begins before the previous one ends. */
type FaultStep = readonly [calmMs: number, command: string, forMs: number];

/** Plans the faults one after another. The seed makes each calm time up to 200 ms longer. */
function planInSequence(rng: Rng, steps: readonly FaultStep[]): readonly PlannedFault[] {
  let endMs = 0;
  return steps.map(([calmMs, begin, forMs]) => {
    const atMs = endMs + calmMs + 10 * rng.between(0, 20);
    endMs = atMs + forMs;
    return { atMs, forMs, begin };
  });
}

const defaults = { nodes: 3, clients: 9, ratePerS: 60, keys: 5, withinMs: 1000 } as const;
const slowReordering = '--delay 60ms --jitter 60ms --reorder 50%';
const fastReordering = '--delay 10ms --jitter 10ms --reorder 50%';
const basicDemands = [noServices, serves, replicates, demandRecovery(true)];
const logDemands = [demandClaim('consistent-prefix'), leaderKeepsWrites, demandClaim('convergence')];

export const courseChallenges: readonly CourseChallenge[] = [
  {
    ...defaults,
    name: 'one-node',
    summary: 'one node that keeps its data through a crash',
    lab: 'why-availability',
    workload: linKv,
    nodes: 1,
    clients: 3,
    keys: 10,
    forMs: 3000,
    network: null,
    planFaults: ({ rng }) => planInSequence(rng, [[1500, 'kill n0', 300]]),
    scenarios: [restartedCluster, restartAfterCas],
    demands: [noServices, serves, demandRecovery(true), demandClaim('linearizable'), trueMismatches],
  },
  {
    ...defaults,
    name: 'followers',
    summary: 'followers that replicate the log of a leader',
    lab: 'leader-follower',
    workload: leaderKv,
    ratePerS: 100,
    keys: 3,
    forMs: 4500,
    network: slowReordering,
    planFaults: ({ nodes, rng }) => planInSequence(rng, [[2300, holdBack(rng.pick(nodes.slice(1))), 1800]]),
    scenarios: [shuffledWrites],
    demands: [...basicDemands, { ...servesDuringFaults, hints: [1] }, demandEachNode('read'), ...logDemands],
  },
  {
    ...defaults,
    name: 'catch-up',
    summary: 'a follower that catches up after a crash',
    lab: 'follower-catch-up',
    workload: leaderKv,
    forMs: 7500,
    network: slowReordering,
    // No demand during a fault needs a node that has started again, because a start may take any time.
    planFaults({ nodes, rng }) {
      const [cutOff, killed] = shuffleNodes(nodes.slice(1), rng);
      return planInSequence(rng, [
        [1000, `isolate ${cutOff}`, 1500],
        [200, `kill ${killed}`, 1500],
        [1200, 'kill n0', 300],
        // This fault outlasts the clients, so no later write shows the follower its gap.
        [300, `cut n0:${cutOff}`, 1800],
      ]);
    },
    scenarios: [droppedWrite, repeatedEntry, restartedNodes, shuffledWrites],
    demands: [
      ...basicDemands,
      limitToFaults(/^isolate|^kill n[12]/, servesDuringFaults),
      limitToFaults(/^isolate/, demandEachNode('read')),
      ...logDemands,
    ],
  },
  {
    ...defaults,
    name: 'read-your-writes',
    summary: 'clients that read their own writes on any node',
    lab: 'read-your-writes',
    workload: sessionKv,
    forMs: 6000,
    network: slowReordering,
    planFaults: ({ nodes, rng }) =>
      planInSequence(rng, [
        [1000, holdBack(rng.pick(nodes.slice(1))), 1500],
        [1000, 'kill n0 --process', 1800],
      ]),
    scenarios: [waitingReads, laggingSecondRead],
    demands: [
      ...basicDemands,
      limitToFaults(/^link/, servesDuringFaults),
      limitToFaults(/^kill/, { ...demandEachNode('read'), hints: [1, 3] }),
      demandClaim('read-your-writes'),
      demandClaim('monotonic-reads'),
      leaderKeepsWrites,
      demandClaim('convergence'),
      answersReads,
    ],
  },
  {
    ...defaults,
    name: 'failover',
    summary: 'a failover without a lost write',
    lab: 'failover-lost-writes',
    workload: linKv,
    ratePerS: 45,
    keys: 10,
    forMs: 12_000,
    network: fastReordering,
    planFaults({ nodes, rng }) {
      const [behind, ...rest] = shuffleNodes(nodes, rng);
      return planInSequence(rng, [
        // replab does not know which node leads, so it isolates each in turn.
        ...[...rest, behind].map((node, i): FaultStep => [i === 0 ? 1200 : 400, `isolate ${node}`, 2800]),
        // The last node returns with an old log, and asks for votes while the others are still starting.
        [-300, `kill ${rest.join()}`, 400],
      ]);
    },
    scenarios: [
      restartedFollowers,
      isolatedLeader,
      outdatedCandidate,
      laggingCandidate,
      restartedVoters,
      delayedLeader,
      restartedCluster,
    ],
    demands: [
      noServices,
      serves,
      demandRecovery(false),
      limitToFaults(/^isolate/, { ...servesDuringFaults, hints: [4] }),
      demandClaim('linearizable'),
      trueMismatches,
    ],
  },
  {
    ...defaults,
    name: 'many-leaders',
    summary: 'several leaders that converge',
    lab: 'convergence-lww',
    workload: anyNodeKv,
    keys: 8,
    forMs: 3800,
    network: slowReordering,
    // The fault outlasts the clients, so that no later write can hide a difference.
    planFaults: ({ nodes, rng }) => planInSequence(rng, [[1600, `isolate ${rng.pick(nodes)}`, 2200]]),
    scenarios: [conflictingWrites, lowerValue, droppedWrite],
    demands: [
      ...basicDemands,
      demandEachNode('write'),
      writtenValues,
      overwrites,
      demandClaim('convergence'),
    ],
  },
  {
    ...defaults,
    name: 'quorums',
    summary: 'quorums with read repair',
    lab: 'read-repair',
    workload: quorumKv,
    nodes: 5,
    clients: 25,
    ratePerS: 40,
    keys: 2,
    withinMs: 1500,
    forMs: 13_600,
    network: fastReordering,
    planFaults({ nodes, rng }) {
      const others = shuffleNodes(nodes.slice(1), rng);
      const rest = others.slice(1).join();
      return planInSequence(rng, [
        // A write at n0 reaches one other node at once, and the rest much later. They form a quorum without that node.
        [0, `link ${others[0]}:${rest} --delay 80ms --add`, 6500],
        [-6400, `link n0:${rest} --delay 500ms --add`, 6200],
        [200, `partition ${others.slice(0, 2).join()} --add`, 1500],
        [400, `partition ${others.slice(2).join()} --add`, 1500],
        [400, 'kill n0', 1500],
        // Only saved data survive this.
        [200, `kill ${nodes.join()}`, 200],
      ]);
    },
    scenarios: [
      staleNodes,
      delayedWrite,
      twoCoordinators,
      oneCoordinator,
      readDuringWrite,
      readOfTwoCopies,
      readOfOwnCopy,
      restartedCluster,
      restartedCopies,
    ],
    demands: [
      ...basicDemands,
      limitToFaults(/^partition|^kill n0$/, servesDuringFaults),
      demandClaim('linearizable'),
      demandClaim('convergence'),
    ],
  },
];
