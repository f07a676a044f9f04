/** The chapter on replication as challenges. Each has a page in `docs/challenges/`. */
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

/** With a negative calm time, the fault begins before the previous one ends. */
type Turn = readonly [calmMs: number, command: string, forMs: number];

/** Each fault follows a calm time, which the seed makes up to 200 ms longer. */
function takeTurns(rng: Rng, turns: readonly Turn[]): readonly PlannedFault[] {
  let endMs = 0;
  return turns.map(([calmMs, begin, forMs]) => {
    const atMs = endMs + calmMs + 10 * rng.between(0, 20);
    endMs = atMs + forMs;
    return { atMs, forMs, begin };
  });
}

const usual = { nodes: 3, clients: 9, ratePerS: 60, keys: 5, withinMs: 1000 } as const;
const reordering = '--delay 60ms --jitter 60ms --reorder 50%';
const quick = '--delay 10ms --jitter 10ms --reorder 50%';
const basics = [noServices, serves, replicates, demandRecovery(true)];
const ofLog = [demandClaim('consistent-prefix'), leaderKeepsWrites, demandClaim('convergence')];

export const courseChallenges: readonly CourseChallenge[] = [
  {
    ...usual,
    name: 'one-node',
    summary: 'one node that keeps its data through a crash',
    lab: 'why-availability',
    workload: linKv,
    nodes: 1,
    clients: 3,
    keys: 10,
    forMs: 3000,
    network: null,
    planFaults: ({ rng }) => takeTurns(rng, [[1500, 'kill n0', 300]]),
    scenarios: [restartedCluster, restartAfterCas],
    demands: [noServices, serves, demandRecovery(true), demandClaim('linearizable'), trueMismatches],
  },
  {
    ...usual,
    name: 'followers',
    summary: 'followers that replicate the log of a leader',
    lab: 'leader-follower',
    workload: leaderKv,
    ratePerS: 100,
    keys: 3,
    forMs: 4500,
    network: reordering,
    planFaults: ({ nodes, rng }) => takeTurns(rng, [[2300, holdBack(rng.pick(nodes.slice(1))), 1800]]),
    scenarios: [shuffledWrites],
    demands: [...basics, { ...servesDuringFaults, hints: [1] }, demandEachNode('read'), ...ofLog],
  },
  {
    ...usual,
    name: 'catch-up',
    summary: 'a follower that catches up after a crash',
    lab: 'follower-catch-up',
    workload: leaderKv,
    forMs: 7500,
    network: reordering,
    // No demand during a fault needs a node that has started again, because a start may take any time.
    planFaults({ nodes, rng }) {
      const [cutOff, killed] = shuffleNodes(nodes.slice(1), rng);
      return takeTurns(rng, [
        [1000, `isolate ${cutOff}`, 1500],
        [200, `kill ${killed}`, 1500],
        [1200, 'kill n0', 300],
        // This fault outlasts the clients, so no later write shows the follower its gap.
        [300, `cut n0:${cutOff}`, 1800],
      ]);
    },
    scenarios: [droppedWrite, repeatedEntry, restartedNodes, shuffledWrites],
    demands: [
      ...basics,
      limitToFaults(/^isolate|^kill n[12]/, servesDuringFaults),
      limitToFaults(/^isolate/, demandEachNode('read')),
      ...ofLog,
    ],
  },
  {
    ...usual,
    name: 'read-your-writes',
    summary: 'clients that read their own writes on any node',
    lab: 'read-your-writes',
    workload: sessionKv,
    forMs: 6000,
    network: reordering,
    planFaults: ({ nodes, rng }) =>
      takeTurns(rng, [
        [1000, holdBack(rng.pick(nodes.slice(1))), 1500],
        [1000, 'kill n0 --process', 1800],
      ]),
    scenarios: [waitingReads, laggingSecondRead],
    demands: [
      ...basics,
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
    ...usual,
    name: 'failover',
    summary: 'a failover without a lost write',
    lab: 'failover-lost-writes',
    workload: linKv,
    ratePerS: 45,
    keys: 10,
    forMs: 12_000,
    network: quick,
    planFaults({ nodes, rng }) {
      const [behind, ...rest] = shuffleNodes(nodes, rng);
      return takeTurns(rng, [
        // replab guesses no leader, so each node has its turn.
        ...[...rest, behind].map((node, i): Turn => [i === 0 ? 1200 : 400, `isolate ${node}`, 2800]),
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
    ...usual,
    name: 'many-leaders',
    summary: 'several leaders that converge',
    lab: 'convergence-lww',
    workload: anyNodeKv,
    keys: 8,
    forMs: 3800,
    network: reordering,
    // The fault outlasts the clients, so that no later write can hide a difference.
    planFaults: ({ nodes, rng }) => takeTurns(rng, [[1600, `isolate ${rng.pick(nodes)}`, 2200]]),
    scenarios: [conflictingWrites, lowerValue, droppedWrite],
    demands: [...basics, demandEachNode('write'), writtenValues, overwrites, demandClaim('convergence')],
  },
  {
    ...usual,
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
    network: quick,
    planFaults({ nodes, rng }) {
      const others = shuffleNodes(nodes.slice(1), rng);
      const rest = others.slice(1).join();
      return takeTurns(rng, [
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
      ...basics,
      limitToFaults(/^partition|^kill n0$/, servesDuringFaults),
      demandClaim('linearizable'),
      demandClaim('convergence'),
    ],
  },
];
