/**
 * A set of GTIDs has no order, so it does not say who led when. Each new leader therefore logs an empty transaction, a
 * mark, whose GTID says that. Its UUID names the branch and ends like that of the server, and its number is its own offset.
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
  return [...set]
    .flatMap(([branch, ranges]) => (isMark(branch) ? [{ branch, offset: ranges[0]![0] }] : []))
    .toSorted((a, b) => a.offset - b.offset);
}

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
 * The transactions that servers have written while they did not lead. They would pass for those of the leader. A follower
 * can have some of another server, because a new leader sends its own before its mark. From that mark on, they count.
 */
function countErrant(set: GtidSet): number {
  const writers = new Set([...set.keys()].map((origin) => origin.split(':')[0]!));
  return [...writers].reduce((sum, uuid) => sum + countFollowerWrites(set, uuid), 0);
}

/** The transactions that the server `uuid` has written outside its own branches. The fork of an old leader has none. */
export function countFollowerWrites(set: GtidSet, uuid: string): number {
  const [marks, ends] = [listMarks(set), listAncestors(set)];
  if (isForeign(uuid) || isBranchOf(marks.at(-1)?.branch ?? '', uuid)) return 0;
  const led = ends.reduce(
    (sum, end, i) => sum + (isBranchOf(end.branch, uuid) ? end.offset - marks[i]!.offset : 0),
    0,
  );
  return Math.max(0, countGtids(splitGtids(set, uuid).own) - led);
}

/** An admin can give a transaction any GTID. Then nothing shows whether a leader or a follower has written it. */
export function explainForeignGtids(set: GtidSet): string | null {
  const origin = [...set.keys()].find((one) => isForeign(one) && !isMark(one));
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
 * The number of transactions in the log `own` that the log `other` lacks. After a server has discarded transactions, it gives
 * their GTIDs to new ones. So the branches count too.
 */
export function countDiverged(own: GtidSet, other: GtidSet): number {
  const marks = listMarks(own);
  const common = listAncestors(other).findLast(({ branch }) => marks.some((one) => one.branch === branch));
  const isOnLast = marks.some(({ branch }) => branch === listMarks(other).at(-1)?.branch);
  const beyondFork = common === undefined || isOnLast ? 0 : findOffset(own) - common.offset;
  return Math.max(beyondFork, countGtids(subtractGtids(own, other)));
}
