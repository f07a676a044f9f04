/**
 * Counts the writes that a cluster has lost, and how many of them were acknowledged. A write is lost if the furthest log of
 * an answering node went on without it. It may be discarded, still in another node's log, or on no disk any more.
 *
 * The count reads no entries, only ranges of indexes. Each disk reports *runs*: the writes that it has discarded, or
 * still has in its log. The observer's *ledger* adds how far each epoch was acknowledged. Each epoch is cut into
 * *pieces* wherever one of these facts changes, and each piece is judged once.
 *
 * Example: the leader n1 had 12 entries, had acknowledged 10, and is down. n2 took over with 8. Then 9 and 10 are lost and
 * `acknowledged`. 11 and 12 count as `perhaps`, because n1 may have acknowledged them after its last report.
 */
import type { DiscardedRun } from '../../log/discarded.ts';
import { diskName, nodeOfDisk, type DiskId, type NodeId } from '../../node-id.ts';
import {
  compareEpochs,
  comparePositions,
  containsAt,
  epochAt,
  forkOf,
  formatEpoch,
  formatPosition,
  sameEpoch,
  type Epoch,
  type Position,
  lastIndexOfEpoch,
} from '../../log/position.ts';
import { minCopies } from '../ack-rule.ts';
import { fullMembersOf } from '../membership.ts';
import { readSettings, singleLeaderOptions } from '../settings.ts';
import type { SingleLeaderStatus } from '../status.ts';
import { currentLeader, newestLeader, type AnsweredNode } from '../operator/promotion.ts';
import type { EntryLedger, EpochFacts } from './entry-ledger.ts';
import type { LostView } from './view.ts';
import { survivalOf, type LogHistory } from '../../log/survival.ts';
import { formatShardPosition } from '../../log/token.ts';

/** The last report of a disk. It is old if the node does not answer, or if the disk was replaced. */
export interface DiskReport {
  readonly node: NodeId;
  readonly disk: DiskId;
  /** True if the disk's node answered in this round. */
  readonly answers: boolean;
  /** One status for each shard. */
  readonly replicas: readonly SingleLeaderStatus[];
}

/** Facts that nodes do not report themselves. */
export interface Disks {
  readonly nodes: readonly { readonly id: NodeId; readonly disk: DiskId }[];
  /** Disks that were replaced before this supervisor began. It does not know their contents. */
  readonly replaced: readonly DiskId[];
  /** One for each shard. */
  readonly ledgers: readonly EntryLedger[];
}

/**
 * Counts the lost writes of all shards. `complete` says that the count is exact, and `unseen` names the disks that may
 * hide more.
 */
export function lostOf(reports: readonly DiskReport[], { nodes, replaced, ledgers }: Disks): LostView {
  const answering = reports.filter(({ answers }) => answers);
  const silent = reports.filter(({ answers }) => !answers);
  const allAnswer = nodes.every(({ id }) => answering.some(({ node }) => node === id));
  const neverHeard = nodes
    .filter(({ id }) => !reports.some(({ node }) => node === id))
    .map(({ disk }) => disk);
  const unread = [...silent.map(({ disk }) => disk), ...neverHeard, ...replaced];

  const unseen = new Set([...neverHeard, ...replaced].map(diskName));
  const atRisk: LostView['atRisk'][number][] = [];
  const unreadable: LostView['unreadable'][number][] = [];
  const timedOut: LostView['timedOut'][number][] = [];
  let acknowledged = 0;
  let perhaps = 0;
  for (const [shard, ledger] of ledgers.entries()) {
    const answered = answering.map(({ node, replicas }) => ({ id: node, status: replicas[shard]! }));
    const logs = answered.map(({ status }) => logOf(status));
    const furthest = logs.toSorted((a, b) => comparePositions(b.last, a.last)).slice(0, 1);

    // Count the lost writes whose clients were told `ok`, or may have been.
    const runs = reports.flatMap((report) => listRuns(report, report.replicas[shard]!, furthest));
    for (const piece of findLostPieces(runs, ledger, { furthest, allAnswer, unread })) {
      const { count, wasAcknowledged } = piece;
      if (wasAcknowledged === false) continue;
      const run = { shard, first: formatPosition(piece.at), count };
      if (!piece.isReadable)
        unreadable.push({ disk: diskName(piece.disk), ...run, acknowledged: wasAcknowledged });
      if (piece.isTimedOut) timedOut.push(run);
      if (wasAcknowledged === true) acknowledged += count;
      else perhaps += count;
    }

    // A silent disk that may have more writes makes the count a lower bound.
    const leader = currentLeader(answered);
    for (const { disk, replicas } of silent) {
      const status = replicas[shard]!;
      if (isSuperseded(status, leader?.status, ledger)) continue;
      if (mayHoldMore(status, logs, unread.length)) unseen.add(diskName(disk));
    }

    for (const tail of listForkedTails(answered)) atRisk.push({ ...tail, shard });
  }

  // A count of 0 is given only if it is certain.
  const isAllSeen = unseen.size === 0;
  const complete = perhaps === 0 && isAllSeen;
  const knownDisks = [...reports.map(({ disk }) => disk), ...replaced];
  return {
    acknowledged: acknowledged > 0 || complete ? acknowledged : null,
    perhaps: perhaps > 0 || isAllSeen ? perhaps : null,
    complete,
    unseen: [...unseen].toSorted(),
    former: knownDisks.filter((disk) => !nodes.some((node) => node.disk === disk)).map(diskName),
    atRisk,
    unreadable,
    timedOut,
    ...listAcknowledgedBounds(ledgers),
  };
}

/** For each epoch, the position up to which writes are known to be acknowledged, and that after which none can be. */
function listAcknowledgedBounds(ledgers: readonly EntryLedger[]): Pick<LostView, 'upTo' | 'atMost'> {
  const upTo: string[] = [];
  const atMost: string[] = [];
  for (const [shard, ledger] of ledgers.entries()) {
    for (const { epoch, acknowledged, atMost: limit } of Object.values(ledger)) {
      if (acknowledged > 0) upTo.push(formatShardPosition(shard, { epoch, index: acknowledged }));
      if (limit !== undefined) atMost.push(formatShardPosition(shard, { epoch, index: limit }));
    }
  }
  return { upTo, atMost };
}

/** The entries that answering nodes have after their fork from the newest leader's log. */
function listForkedTails(
  answered: readonly AnsweredNode[],
): readonly { readonly node: NodeId; readonly entries: number }[] {
  const leader = newestLeader(answered)?.status;
  if (leader === undefined) return [];
  return answered.flatMap(({ id, status: { epochs, received } }) => {
    if (containsAt(leader.epochs, leader.received, received) !== 'forked') return [];
    const fork = forkOf(epochs, received, leader.epochs, leader.received);
    return [{ node: id, entries: received.index - fork.index }];
  });
}

function logOf({ epochs, received }: SingleLeaderStatus): LogHistory {
  return { epochs, last: received };
}

/**
 * Whether a disk that does not answer may have had writes that no answering log has. It has no acknowledged ones if its
 * settings need more copies than there are `unread` disks, and an answering log has those settings. Otherwise a leader
 * may have acknowledged more since its last report, whereas a follower counts only if no answering log has its last
 * entry.
 */
function mayHoldMore(status: SingleLeaderStatus, logs: readonly LogHistory[], unread: number): boolean {
  const { role, received, settingsAt: index } = status;
  const isHeld = (at: Position): boolean =>
    logs.some(({ epochs, last }) => containsAt(epochs, last, at) === 'yes');
  if (copiesNeededBy(status) > unread && isHeld({ epoch: epochAt(status.epochs, index), index }))
    return false;
  return role === 'leader' || !isHeld(received);
}

/**
 * Whether a silent disk cannot hide an acknowledged write: the settings guarantee that the present leader has all
 * acknowledged writes of the epoch in which that disk's log ends.
 */
function isSuperseded(
  { received: { epoch } }: SingleLeaderStatus,
  leader: SingleLeaderStatus | undefined,
  ledger: EntryLedger,
): boolean {
  const index = ledger[formatEpoch(epoch)]?.atMost;
  if (index === undefined || leader?.established !== true || compareEpochs(leader.epoch, epoch) <= 0)
    return false;
  return containsAt(leader.epochs, leader.received, { epoch, index }) === 'yes';
}

/** The entries of a disk that may be lost: those that it has discarded, and its log unless the furthest one has it. */
function listRuns(
  { disk, answers }: DiskReport,
  status: SingleLeaderStatus,
  furthest: readonly LogHistory[],
): readonly Run[] {
  const { epochs, received, settingsAt, base } = status;
  const discarded = status.discarded.map((run) => ({ ...run, disk, isReadable: answers }));
  if (survivalOf(received, furthest, false) === 'kept') return discarded;

  const needs = copiesNeededBy(status);
  const logged: Run[] = [];
  for (const [i, { epoch, firstIndex }] of epochs.entries()) {
    // The first entry of an epoch is no write. A run also ends at the entry with the newest settings, which say nothing
    // about earlier writes, and at the log's base, because trimmed entries cannot be read.
    const lastIndex = lastIndexOfEpoch(epochs, i, received);
    for (const { from, to } of splitRange(firstIndex + 1, lastIndex, [settingsAt + 1, base.index + 1])) {
      const isReadable = answers && from > base.index;
      logged.push({
        epoch,
        from,
        to,
        disk,
        acknowledged: null,
        needs: from > settingsAt ? needs : 1,
        isReadable,
      });
    }
  }
  return [...discarded, ...logged];
}

/** Divides the indexes from `first` to `last`, so that a new part begins at each of the `cuts`. */
function splitRange(
  first: number,
  last: number,
  cuts: readonly number[],
): readonly Pick<Run, 'from' | 'to'>[] {
  const starts = [...new Set([first, ...cuts])]
    .filter((index) => first <= index && index <= last)
    .toSorted((a, b) => a - b);
  return starts.map((from, i) => ({ from, to: (starts[i + 1] ?? last + 1) - 1 }));
}

/** How many disks have a write that is acknowledged under the settings of a config entry. */
export function copiesNeededBy({
  settings,
  membership,
}: Pick<SingleLeaderStatus, 'settings' | 'membership'>): number {
  const defaults = Object.fromEntries(singleLeaderOptions.map(({ name, fallback }) => [name, fallback]));
  return minCopies(readSettings({ ...defaults, ...settings }), fullMembersOf(membership).length);
}

/** The knowledge of one disk about a lost write that it had. */
export interface LossWitness {
  readonly disk: DiskId;
  readonly acknowledged?: boolean | null;
  readonly needs?: number;
}

/**
 * Whether a lost write of an epoch was acknowledged; null if it may have been. Where no disk knows the answer, copies
 * decide: a write on fewer nodes than the settings ask for was not acknowledged. The `unread` disks count as if they
 * had it. The settings are those on the leader's disk, because only that disk has all settings of its epoch.
 */
export function judgeAcknowledged(
  epoch: Epoch,
  witnesses: readonly LossWitness[],
  unread: readonly DiskId[],
): boolean | null {
  const known = witnesses.map(({ acknowledged }) => acknowledged);
  if (known.includes(true)) return true;
  const needs = witnesses.find(({ disk }) => disk === epoch.disk)?.needs ?? 1;
  const holders = new Set([...witnesses.map(({ disk }) => disk), ...unread].map(nodeOfDisk));
  // The leader's "not acknowledged" counts only if no other disk had the write. Such a disk may have led later, and
  // acknowledged the write when its client repeated it.
  const isDenied = known.includes(false) && witnesses.every(({ disk }) => disk === epoch.disk);
  return isDenied || holders.size < needs ? false : null;
}

/** Consecutive lost writes of one epoch, about which the same is known. */
interface Piece {
  readonly at: Position;
  readonly count: number;
  /** True if the writes were acknowledged, false if they were not. Null: they may have been. */
  readonly wasAcknowledged: boolean | null;
  /** A disk that had the writes. */
  readonly disk: DiskId;
  /** True if an answering node has the values. */
  readonly isReadable: boolean;
  readonly isTimedOut: boolean;
}

interface Run extends DiscardedRun, Pick<Piece, 'disk' | 'isReadable'> {}

interface Evidence {
  /** The furthest log of an answering node; empty if no node answers. */
  readonly furthest: readonly LogHistory[];
  readonly allAnswer: boolean;
  /** The disks that cannot be asked. */
  readonly unread: readonly DiskId[];
}

/** The pieces do not overlap, even if several disks had the same writes. */
function findLostPieces(runs: readonly Run[], ledger: EntryLedger, evidence: Evidence): readonly Piece[] {
  const byEpoch = Map.groupBy(runs, ({ epoch }) => formatEpoch(epoch));
  return Object.entries(ledger).flatMap(([name, facts]) =>
    divideEpoch(facts, byEpoch.get(name) ?? [], evidence),
  );
}

/** The lost pieces of an epoch. Its indexes have no gaps, so a write counts even if every disk has trimmed it. */
function divideEpoch(
  facts: EpochFacts,
  runs: readonly Run[],
  { furthest, allAnswer, unread }: Evidence,
): readonly Piece[] {
  const { epoch, configs, timedOut, atMost = Infinity } = facts;
  const acknowledgedEnds = runs.filter((run) => run.acknowledged === true).map(({ to }) => to);
  const upTo = Math.max(facts.acknowledged, ...acknowledgedEnds);

  // The lost writes begin after the epoch's first entry, and after the part of the epoch that the furthest log has.
  let first = facts.first === null ? Math.min(...runs.map(({ from }) => from)) : facts.first + 1;
  for (const log of furthest) {
    const i = log.epochs.findIndex((start) => sameEpoch(start.epoch, epoch));
    if (i >= 0) first = Math.max(first, lastIndexOfEpoch(log.epochs, i, log.last) + 1);
  }
  const last = Math.max(upTo, ...runs.map(({ to }) => to));
  const cuts = [
    ...[...runs, ...timedOut].flatMap(({ from, to }) => [from, to + 1]),
    ...configs.flatMap((index) => [index, index + 1]),
    upTo + 1,
    atMost + 1,
  ];

  const pieces: Piece[] = [];
  for (const { from: index, to } of splitRange(first, last, cuts)) {
    if (configs.includes(index)) continue;
    const covers = (run: Pick<Run, 'from' | 'to'>): boolean => run.from <= index && index <= run.to;
    const witnesses = runs.filter(covers);
    const isSeen = witnesses.length > 0;

    // A write that no disk has shown may be newer than the leader's last answer. Only a later epoch proves its loss.
    const at = { epoch, index };
    if (survivalOf(at, furthest, allAnswer && isSeen) !== 'lost') continue;

    let wasAcknowledged: boolean | null = null;
    if (index <= upTo) wasAcknowledged = true;
    else if (index > atMost) wasAcknowledged = false;
    else if (isSeen) wasAcknowledged = judgeAcknowledged(epoch, witnesses, unread);

    // The client of a write that timed out got `ok` only if it repeated the write.
    const isTimedOut = timedOut.some(covers);
    if (isTimedOut && wasAcknowledged === true) wasAcknowledged = null;

    const disk = witnesses[0]?.disk ?? epoch.disk;
    const isReadable = witnesses.some((run) => run.isReadable);
    pieces.push({ at, count: to - index + 1, wasAcknowledged, disk, isReadable, isTimedOut });
  }
  return pieces;
}
