/**
 * Compares and ranks the database servers that have answered a probe: which of them lead, whose log goes furthest, and
 * which follower could take over. A log ends at an offset on a *branch* (one leadership), and the *lineage* gives each
 * branch an epoch.
 *
 * The epoch counts before the offset. So a log that ends at offset 95 of epoch 2 is ahead of one at offset 120 of epoch 1.
 */
import { parseGtidSet, splitGtids, subtractGtids, type GtidSet } from '../../log/gtid-set.ts';
import { compareNodes, type NodeId } from '../../node-id.ts';
import { zeroEpoch, type Position } from '../../log/position.ts';
import { findPosition, judgeContainment, type Lineage } from './lineage.ts';
import type { ServerStatus } from './status.ts';
import type { LogPoint } from '../../log/log-point.ts';

export interface AnsweredServer {
  readonly id: NodeId;
  readonly status: ServerStatus;
}

export function endOfServer({ branch, received }: ServerStatus): LogPoint | null {
  return branch === null ? null : { branch, offset: received };
}

/** A branch whose leader the supervisor has not seen yet has the epoch 0. */
export function positionOfServer(lineage: Lineage, { branch }: ServerStatus, offset: number): Position {
  return findPosition(lineage, { branch: branch ?? '', offset }) ?? { epoch: zeroEpoch, index: offset };
}

/**
 * The leaders, the newest first. `chosen` is the supervisor's choice. It comes first, because an old leader that
 * restarts may begin a branch too.
 */
export function listLeading(
  answered: readonly AnsweredServer[],
  lineage: Lineage,
  chosen: NodeId | null,
): readonly AnsweredServer[] {
  const rank = ({ id, status }: AnsweredServer): number =>
    id === chosen ? Number.MAX_SAFE_INTEGER : positionOfServer(lineage, status, 0).epoch.number;
  return answered.filter(({ status }) => status.leads).toSorted((a, b) => rank(b) - rank(a));
}

/** Sorts by the end of the log, the furthest first: by epoch, and then by offset. */
export function sortByLog<T extends AnsweredServer>(servers: readonly T[], lineage: Lineage): readonly T[] {
  const epoch = ({ status }: T): number => positionOfServer(lineage, status, 0).epoch.number;
  return servers.toSorted(
    (a, b) => epoch(b) - epoch(a) || b.status.received - a.status.received || compareNodes(a.id, b.id),
  );
}

/**
 * The errant transactions of a server, which are those that the leader lacks. Null if there are none, or if the engine has
 * no GTIDs.
 */
export function findErrant(leader: ServerStatus, { gtids }: ServerStatus): GtidSet | null {
  if (!leader.leads || leader.gtids === undefined || gtids === undefined) return null;
  const lacked = subtractGtids(parseGtidSet(gtids.all), parseGtidSet(leader.gtids.all));
  // The leader may have written more of its own since it answered.
  const { others } = splitGtids(lacked, leader.gtids.uuid);
  return others.size === 0 ? null : others;
}

/** Whether the log of `holder` contains the log of `other`. An empty log is in every log. */
export function judgeServer(
  lineage: Lineage,
  holder: ServerStatus,
  other: ServerStatus,
): ReturnType<typeof judgeContainment> {
  const hasErrant = findErrant(holder, other) !== null || (holder.leads && other.errant !== undefined);
  if (hasErrant) return 'forked';

  const end = endOfServer(holder);
  const point = endOfServer(other);
  if (point === null) return 'yes';
  return end === null ? 'not-yet' : judgeContainment(lineage, end, point);
}

/** The followers that can become the leader, the best first. */
export function listHeirs<T extends AnsweredServer>(answered: readonly T[], lineage: Lineage): readonly T[] {
  const eligible = answered.filter(
    ({ status }) =>
      !status.leads &&
      status.cannotLead !== true &&
      status.branch !== null &&
      status.copy === null &&
      status.stopped === null,
  );
  return sortByLog(eligible, lineage);
}
