/**
 * Derives a position and a history of leaders from a MySQL GTID set, which itself has no order. Each new leader logs an empty
 * transaction, a *mark*. Its UUID names the leader's *branch*, and its number is its own *offset*: a count of transactions.
 *
 *     markA:1, n1:1-4            n1 leads on branch A, at offset 5
 *     markA:1, n1:1-4, markB:6   n2 has taken over: branch B is at offset 6, and its ancestor A ended at 5
 *
 * So `gtid_executed` alone gives all this, also to a client. A mark's UUID ends like that of its server. A server that replab did
 * not start has no marks. Offsets leave out *errant* transactions, those written on a follower, until that server leads.
 */
import { randomBytes } from 'node:crypto';
import { countGtids, splitGtids, subtractGtids, type GtidSet } from '../../replication/log/gtid-set.ts';
import type { LogPoint } from '../../replication/log/log-point.ts';
import { diskOf, type NodeId } from '../../replication/node-id.ts';

/** The letters `repl` in hex. */
const markStart = '7265706c-';
/** A mark has this many characters of its own, and then those of its server. */
const ownChars = 18;

export function isMark(uuid: string): boolean {
  return uuid.startsWith(markStart);
}

/** The GTID with which the server `uuid` begins a branch after the transactions of `set`. */
export function createMark(set: GtidSet, uuid: string): string {
  const name = randomBytes(4).toString('hex').replace(/.{4}/, '$&-');
  // The offset leaves out errant transactions, which the other servers lack.
  return `${markStart}${name}${uuid.slice(ownChars)}:${countGtids(set) - countErrant(set) + 1}`;
}

/** Each branch with the offset of its mark, the oldest first. */
export function listMarks(set: GtidSet): readonly LogPoint[] {
  const marks: LogPoint[] = [];
  for (const [branch, ranges] of set) {
    if (!isMark(branch)) continue;
    const [offset] = ranges[0]!;
    marks.push({ branch, offset });
  }
  return marks.toSorted((a, b) => a.offset - b.offset);
}

/** Whether the server `uuid` has led this branch. */
export function isBranchOf(branch: string, uuid: string): boolean {
  return branch.endsWith(uuid.slice(ownChars));
}

/** The earlier branches of a log, each with its last offset. */
export function listAncestors(set: GtidSet): readonly LogPoint[] {
  const marks = listMarks(set);
  return marks.slice(1).map(({ offset }, i) => ({ branch: marks[i]!.branch, offset: offset - 1 }));
}

/** The position of a log. Without marks, nothing shows who led, so all transactions count. */
export function findOffset(set: GtidSet): number {
  return countGtids(set) - (listMarks(set).length === 0 ? 0 : countErrant(set));
}

/**
 * Counts the errant transactions of all servers, which must not count as progress in the leader's log. A follower can have
 * errant transactions of another server, because a new leader sends these before its mark. The mark makes them regular.
 */
function countErrant(set: GtidSet): number {
  const writers = new Set([...set.keys()].map((origin) => origin.split(':')[0]!));
  return [...writers].reduce((sum, uuid) => sum + countFollowerWrites(set, uuid), 0);
}

/**
 * Counts the transactions that the server `uuid` has written outside its own branches. The leader of the newest branch in
 * `set` has none, even if it has been replaced since: all its transactions belong to that branch.
 */
export function countFollowerWrites(set: GtidSet, uuid: string): number {
  const marks = listMarks(set);
  const isLastLeader = isBranchOf(marks.at(-1)?.branch ?? '', uuid);
  if (isForeign(uuid) || isLastLeader) return 0;

  let writtenAsLeader = 0;
  for (const [i, end] of listAncestors(set).entries())
    if (isBranchOf(end.branch, uuid)) writtenAsLeader += end.offset - marks[i]!.offset;
  return Math.max(0, countGtids(splitGtids(set, uuid).own) - writtenAsLeader);
}

/** An admin can give a transaction any GTID. Then nothing shows whether a leader or a follower has written it. */
export function explainForeignGtids(set: GtidSet): string | null {
  const origin = [...set.keys()].find((uuid) => isForeign(uuid) && !isMark(uuid));
  return origin === undefined || listMarks(set).length === 0
    ? null
    : `no node has the UUID ${origin} of some transactions, so positions can count wrong`;
}

/** Null while the log is on no branch. `writer`: see `findWriter`. */
export function findLogEnd(set: GtidSet, uuid: string, writer: string): LogPoint | null {
  const branch = listMarks(set).at(-1)?.branch ?? (isForeign(uuid) ? writer : undefined);
  return branch === undefined ? null : { branch, offset: findOffset(set) };
}

/** The UUID of a server of replab begins with the number of its node, so that a GTID shows its writer. */
export function startUuid(node: NodeId): string {
  return String(diskOf(node)).padStart(8, '0');
}

/** True for a server that replab did not start. */
export function isForeign(uuid: string): boolean {
  return !uuid.startsWith('000000');
}

/**
 * The log of a foreign server has no marks, so its branch is the UUID of its source, or else its own. `read` gives a column
 * of SHOW REPLICA STATUS. A server that takes writes may still have the stopped channel of its time as a replica.
 */
export function findWriter(uuid: string, isReadOnly: boolean, read: (column: string) => unknown): string {
  const isStopped = ['IO', 'SQL'].every((thread) => read(`Replica_${thread}_Running`) === 'No');
  return isStopped && !isReadOnly ? uuid : (read('Source_UUID') as string | undefined) || uuid;
}

/**
 * The number of transactions in the log `own` that the log `other` lacks. Subtracting the sets can give too few, because a
 * server reuses the GTIDs of transactions that it has discarded. So the distance from the fork is a second lower bound: if
 * `own` is at offset 8 of branch A, and A ended at 5 in `other`, at least 3 transactions have diverged.
 */
export function countDiverged(own: GtidSet, other: GtidSet): number {
  const marks = listMarks(own);
  const isInOwn = (branch: string | undefined): boolean => marks.some((mark) => mark.branch === branch);
  const lastCommon = listAncestors(other).findLast(({ branch }) => isInOwn(branch));
  const hasNewestBranch = isInOwn(listMarks(other).at(-1)?.branch);
  const beyondFork = lastCommon === undefined || hasNewestBranch ? 0 : findOffset(own) - lastCommon.offset;
  return Math.max(beyondFork, countGtids(subtractGtids(own, other)));
}
