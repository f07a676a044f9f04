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
import { currentLeader, newestLeader } from '../operator/promotion.ts';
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
 * Finds the writes that the cluster has gone on without: the furthest log of an answering node lacks them. They may be
 * discarded, still in the log of another node, or on no disk any more.
 */
export function lostOf(heard: readonly DiskReport[], disks: Disks): LostView {
  const { nodes, replaced } = disks;
  const answering = new Set(heard.flatMap(({ answers, node }) => (answers ? [node] : [])));
  const all = nodes.every(({ id }) => answering.has(id));
  const never = nodes.filter(({ id }) => !heard.some((one) => one.node === id)).map(({ disk }) => disk);
  const unseen = new Set([...never, ...replaced].map(diskName));
  const upTo: string[] = [];
  const atMost: string[] = [];
  const atRisk: LostView['atRisk'][number][] = [];
  const unreadable: LostView['unreadable'][number][] = [];
  const timedOut: LostView['timedOut'][number][] = [];
  let [acknowledged, perhaps] = [0, 0];
  for (const [shard, ledger] of disks.ledgers.entries()) {
    const of = ({ replicas }: DiskReport): SingleLeaderStatus => replicas[shard]!;
    const logs = heard.filter(({ answers }) => answers).map((one) => logOf(of(one)));
    const silent = heard.filter(({ answers }) => !answers);
    const unread = [...silent.map(({ disk }) => disk), ...never, ...replaced];
    const furthest = logs.toSorted((a, b) => comparePositions(b.last, a.last)).slice(0, 1);
    const runs = heard.flatMap((one) => listRuns(one, of(one), furthest));
    for (const piece of findLostPieces(runs, ledger, { furthest, all, unread })) {
      const { count, isTold } = piece;
      if (isTold === false) continue;
      const run = { shard, first: formatPosition(piece.at), count };
      if (!piece.isReadable) unreadable.push({ disk: diskName(piece.disk), ...run, acknowledged: isTold });
      if (piece.isTimedOut) timedOut.push(run);
      if (isTold === true) acknowledged += count;
      else perhaps += count;
    }
    const leader = currentLeader(
      heard.flatMap((one) => (one.answers ? [{ id: one.node, status: of(one) }] : [])),
    );
    for (const one of silent)
      if (!isSuperseded(of(one), leader?.status, ledger) && mayHoldMore(of(one), logs, unread.length))
        unseen.add(diskName(one.disk));
    atRisk.push(...overruled(heard, of).map((one) => ({ ...one, shard })));
    for (const { epoch, acknowledged: index } of Object.values(ledger))
      if (index > 0) upTo.push(formatShardPosition(shard, { epoch, index }));
    for (const { epoch, atMost: index } of Object.values(ledger))
      if (index !== undefined) atMost.push(formatShardPosition(shard, { epoch, index }));
  }
  const isAllSeen = unseen.size === 0;
  return {
    acknowledged: acknowledged > 0 || (perhaps === 0 && isAllSeen) ? acknowledged : null,
    perhaps: perhaps > 0 || isAllSeen ? perhaps : null,
    complete: perhaps === 0 && isAllSeen,
    unseen: [...unseen].toSorted(),
    former: [...heard.map(({ disk }) => disk), ...replaced]
      .filter((disk) => !nodes.some((node) => node.disk === disk))
      .map(diskName),
    atRisk,
    unreadable,
    timedOut,
    upTo,
    atMost,
  };
}

/** The entries that answering nodes have beyond the newest leader's log. */
function overruled(
  heard: readonly DiskReport[],
  of: (one: DiskReport) => SingleLeaderStatus,
): readonly { readonly node: NodeId; readonly entries: number }[] {
  const answered = heard.flatMap((one) => (one.answers ? [{ node: one.node, status: of(one) }] : []));
  const leader = newestLeader(answered)?.status;
  if (leader === undefined) return [];
  return answered.flatMap(({ node, status: { epochs, received } }) => {
    if (containsAt(leader.epochs, leader.received, received) !== 'forked') return [];
    const fork = forkOf(epochs, received, leader.epochs, leader.received);
    return [{ node, entries: received.index - fork.index }];
  });
}

function logOf({ epochs, received }: SingleLeaderStatus): LogHistory {
  return { epochs, last: received };
}

/**
 * Whether a disk that does not answer may have had writes that no answering log has. A leader may have acknowledged
 * more since its last report, unless that needs more copies than the `unread` disks can have. A follower has nothing
 * that its leader lacks.
 */
function mayHoldMore(status: SingleLeaderStatus, logs: readonly LogHistory[], unread: number): boolean {
  const { role, received, settingsAt: index } = status;
  const isHeld = (at: Position): boolean =>
    logs.some(({ epochs, last }) => containsAt(epochs, last, at) === 'yes');
  if (copiesNeededBy(status) > unread && isHeld({ epoch: epochAt(status.epochs, index), index }))
    return false;
  return role === 'leader' || !isHeld(received);
}

/** Whether the settings promise that a later leader has all acknowledged writes of the epoch in which a log ends. */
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
  const logged = epochs.flatMap(({ epoch, firstIndex }, i) =>
    splitRange(firstIndex + 1, lastIndexOfEpoch(epochs, i, received), [settingsAt + 1, base.index + 1]).map(
      ({ from, to }): Run => ({
        epoch,
        from,
        to,
        disk,
        acknowledged: null,
        needs: from > settingsAt ? needs : 1,
        isReadable: answers && from > base.index,
      }),
    ),
  );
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
 * Whether a lost write of an epoch was acknowledged; null if it may have been. If no disk knows, the number of copies
 * can still rule it out. The `unread` disks count as copies. Only the leader's disk has all settings of its epoch.
 */
export function judgeAcknowledged(
  epoch: Epoch,
  having: readonly LossWitness[],
  unread: readonly DiskId[],
): boolean | null {
  const known = having.map(({ acknowledged }) => acknowledged);
  if (known.includes(true)) return true;
  const needs = having.find(({ disk }) => disk === epoch.disk)?.needs ?? 1;
  const holders = new Set([...having.map(({ disk }) => disk), ...unread].map(nodeOfDisk));
  // Another disk with the write may have led later, and acknowledged the write when its client repeated it.
  const isDenied = known.includes(false) && having.every(({ disk }) => disk === epoch.disk);
  return isDenied || holders.size < needs ? false : null;
}

interface Piece {
  readonly at: Position;
  readonly count: number;
  /** True if the writes were acknowledged, false if they were not. Null: they may have been. */
  readonly isTold: boolean | null;
  /** A disk that had the writes. */
  readonly disk: DiskId;
  /** True if an answering node has the values. */
  readonly isReadable: boolean;
  readonly isTimedOut: boolean;
}

interface Run extends DiscardedRun, Pick<Piece, 'disk' | 'isReadable'> {}

interface Sight {
  /** The furthest log of an answering node; empty if no node answers. */
  readonly furthest: readonly LogHistory[];
  /** True if all nodes answer. */
  readonly all: boolean;
  readonly unread: readonly DiskId[];
}

/** The pieces do not overlap, even if several disks had the same writes. The same is known about all writes of a piece. */
function findLostPieces(runs: readonly Run[], ledger: EntryLedger, sight: Sight): readonly Piece[] {
  const byEpoch = Map.groupBy(runs, ({ epoch }) => formatEpoch(epoch));
  return Object.entries(ledger).flatMap(([name, facts]) =>
    divideEpoch(facts, byEpoch.get(name) ?? [], sight),
  );
}

/** The indexes of an epoch have no gaps. So a write counts even if every disk that had it has trimmed it. */
function divideEpoch(
  facts: EpochFacts,
  runs: readonly Run[],
  { furthest, all, unread }: Sight,
): readonly Piece[] {
  const { epoch, configs, timedOut, atMost = Infinity } = facts;
  const upTo = Math.max(facts.acknowledged, ...runs.map((run) => (run.acknowledged === true ? run.to : 0)));
  const first = facts.first === null ? Math.min(...runs.map(({ from }) => from)) : facts.first + 1;
  const last = Math.max(upTo, ...runs.map(({ to }) => to));
  const keptEnds = furthest.flatMap((log) =>
    log.epochs.flatMap((start, i) =>
      sameEpoch(start.epoch, epoch) ? [lastIndexOfEpoch(log.epochs, i, log.last) + 1] : [],
    ),
  );
  const cuts = [
    ...[...runs, ...timedOut].flatMap(({ from, to }) => [from, to + 1]),
    ...configs.flatMap((index) => [index, index + 1]),
    upTo + 1,
    atMost + 1,
  ];
  return splitRange(Math.max(first, ...keptEnds), last, cuts).flatMap(
    ({ from: index, to }): readonly Piece[] => {
      const covers = (run: Pick<Run, 'from' | 'to'>): boolean => run.from <= index && index <= run.to;
      const [at, having] = [{ epoch, index }, runs.filter(covers)];
      const isSeen = having.length > 0;
      // A write that no disk has shown may be newer than the leader's last answer. Only a later epoch proves its loss.
      if (configs.includes(index) || survivalOf(at, furthest, all && isSeen) !== 'lost') return [];
      const judged =
        index <= upTo || (index <= atMost && (isSeen ? judgeAcknowledged(epoch, having, unread) : null));
      // The client of a write that timed out got `ok` only if it repeated the write.
      const isTimedOut = timedOut.some(covers);
      const isTold = judged === true && isTimedOut ? null : judged;
      const [disk, isReadable] = [having[0]?.disk ?? epoch.disk, having.some((run) => run.isReadable)];
      return [{ at, count: to - index + 1, isTold, disk, isReadable, isTimedOut }];
    },
  );
}
