import { compareNodes, nodeOfDisk, noDisk, type NodeId } from '../../node-id.ts';
import { compareEpochs, comparePositions, samePosition } from '../../log/position.ts';
import type { SingleLeaderStatus } from '../status.ts';

/**
 * A node that answered with its status. From these answers, the functions below decide which node may be promoted and
 * under which epoch. The supervisor and the simulator's operator both use them.
 */
export interface AnsweredNode {
  readonly id: NodeId;
  readonly status: SingleLeaderStatus;
}

/** The node whose log goes furthest; null if no node answered. */
export function furthestOf<T extends { readonly status: Pick<SingleLeaderStatus, 'received'> }>(
  answered: readonly T[],
): T | null {
  return answered.toSorted((a, b) => comparePositions(b.status.received, a.status.received))[0] ?? null;
}

/** A node with entries that the candidate lacks, or null. Promoting the candidate would lose these entries. */
export function aheadOf(candidate: AnsweredNode, answered: readonly AnsweredNode[]): AnsweredNode | null {
  const best = furthestOf(answered);
  if (best === null || comparePositions(best.status.received, candidate.status.received) <= 0) return null;
  return best;
}

/**
 * The node whose promotion loses least: one with the furthest log. If several have it, the one that `sync` names, or
 * else the one with the lowest number.
 */
export function successorOf(answered: readonly AnsweredNode[]): AnsweredNode | null {
  const furthest = furthestOf(answered);
  if (furthest === null) return null;
  const designated = furthest.status.settings['sync'];
  const equal = answered
    .filter(({ status }) => samePosition(status.received, furthest.status.received))
    .toSorted((a, b) => compareNodes(a.id, b.id));
  return equal.find(({ id }) => id === designated) ?? equal[0] ?? null;
}

/** The leader of the highest epoch, or null if no leader answered. */
export function newestLeader<T extends { readonly status: SingleLeaderStatus }>(
  answered: readonly T[],
): T | null {
  const leaders = answered.filter(({ status }) => status.role === 'leader');
  return leaders.toSorted((a, b) => compareEpochs(b.status.epoch, a.status.epoch))[0] ?? null;
}

/**
 * As `newestLeader`, but null if a log has entries of a later epoch: then that leader has been replaced and does not
 * know it yet.
 */
export function currentLeader(answered: readonly AnsweredNode[]): AnsweredNode | null {
  const leader = newestLeader(answered);
  const furthest = furthestOf(answered);
  if (leader === null || furthest === null) return null;
  return compareEpochs(furthest.status.received.epoch, leader.status.epoch) > 0 ? null : leader;
}

/** The node that led the highest epoch that any node knows of. */
export function lastLeaderOf(answered: readonly AnsweredNode[]): NodeId | null {
  const [newest] = answered.map(({ status }) => status.epoch).toSorted((a, b) => compareEpochs(b, a));
  return newest === undefined || newest.disk === noDisk ? null : nodeOfDisk(newest.disk);
}

/**
 * True if a promotion was interrupted: nodes have promised an epoch that no node leads and that is in no log. The old
 * leader gave up its own epoch when it promised the new one, so it does not lead again after a restart either.
 */
export function wasBrokenOff(answered: readonly AnsweredNode[]): boolean {
  const furthest = furthestOf(answered);
  if (furthest === null || newestLeader(answered) !== null) return false;
  return answered.some(({ status }) => compareEpochs(status.epoch, furthest.status.received.epoch) > 0);
}

/** A number above those of all epochs that the nodes know, and above `remembered`, the highest one given out so far. */
export function nextEpochNumber(answered: readonly AnsweredNode[], remembered: number): number {
  const seen = answered.flatMap(({ status }) => [status.voted.number, status.epoch.number]);
  return Math.max(remembered, ...seen) + 1;
}
