import type { DiscardedRun } from '../../discarded.ts';
import { diskName, nodeOfDisk, type DiskId, type NodeId } from '../../node-id.ts';
import {
  containsAt,
  epochAt,
  forkOf,
  formatEpoch,
  formatPosition,
  sameEpoch,
  type Epoch,
  type Position,
} from '../../position.ts';
import { leastCopies } from '../ack-rule.ts';
import { fullMembersOf } from '../membership.ts';
import { readSettings, singleLeaderOptions } from '../settings.ts';
import type { SingleLeaderStatus } from '../status.ts';
import { newestLeader } from '../operator/promotion.ts';
import type { LostView } from './view.ts';
import { survivalOf, type LogHistory } from '../../survival.ts';
import { formatPlace } from '../../token.ts';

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
  /** For each shard, the last position of each epoch that any node ever reported as acknowledged. */
  readonly acknowledged: readonly (readonly Position[])[];
}

/**
 * Finds the writes that no log of an answering node contains: discarded ones, and those on disks that do not answer.
 */
export function lostOf(heard: readonly DiskReport[], disks: Disks): LostView {
  const { nodes, replaced } = disks;
  const answering = new Set(heard.flatMap(({ answers, node }) => (answers ? [node] : [])));
  const all = nodes.every(({ id }) => answering.has(id));
  const never = nodes.filter(({ id }) => !heard.some((one) => one.node === id)).map(({ disk }) => disk);
  const unseen = new Set([...never, ...replaced].map(diskName));
  const upTo: string[] = [];
  const atRisk: LostView['atRisk'][number][] = [];
  const unreadable: LostView['unreadable'][number][] = [];
  let [acknowledged, perhaps] = [0, 0];
  for (const [shard, told] of disks.acknowledged.entries()) {
    const of = ({ replicas }: DiskReport): SingleLeaderStatus => replicas[shard]!;
    const logs = heard.filter(({ answers }) => answers).map((one) => logOf(of(one)));
    const silent = heard.filter(({ answers }) => !answers);
    const unread = [...silent.map(({ disk }) => disk), ...never, ...replaced];
    const runs = heard.flatMap((one) => {
      const { disk, answers } = one;
      const own = [...of(one).discarded, ...(answers ? [] : writesIn(of(one)))];
      return own.map((run) => ({ ...run, disk, answers }));
    });
    for (const { count, at, isTold, disk, isReadable } of piecesOf(runs, told, logs, unread)) {
      if (isTold === false || survivalOf(at, logs, all) !== 'lost') continue;
      if (!isReadable) {
        unreadable.push({
          disk: diskName(disk),
          shard,
          first: formatPosition(at),
          count,
          acknowledged: isTold,
        });
      }
      if (isTold === true) acknowledged += count;
      else perhaps += count;
    }
    for (const one of silent) if (mayHoldMore(of(one), logs, unread.length)) unseen.add(diskName(one.disk));
    atRisk.push(...overruled(heard, of).map((one) => ({ ...one, shard })));
    upTo.push(...told.map((position) => formatPlace(shard, position)));
  }
  const isAllSeen = unseen.size === 0;
  return {
    acknowledged: acknowledged > 0 || (perhaps === 0 && isAllSeen) ? acknowledged : null,
    perhaps: perhaps > 0 || isAllSeen ? perhaps : null,
    unseen: [...unseen].toSorted(),
    former: [...heard.map(({ disk }) => disk), ...replaced]
      .filter((disk) => !nodes.some((node) => node.disk === disk))
      .map(diskName),
    atRisk,
    unreadable,
    upTo,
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

/**
 * The entries of a log that may be writes. The first entry of an epoch is not a write, and neither is the newest one
 * with settings.
 */
function writesIn(status: SingleLeaderStatus): readonly DiscardedRun[] {
  const { epochs, received, settingsAt } = status;
  const needs = copiesNeededBy(status);
  return epochs.flatMap(({ epoch, firstIndex }, i): readonly DiscardedRun[] => {
    const [from, to] = [firstIndex + 1, endOf(epochs, i, received)];
    const inside = settingsAt >= from && settingsAt <= to;
    const parts = inside
      ? [[from, settingsAt - 1] as const, [settingsAt + 1, to] as const]
      : [[from, to] as const];
    return parts.flatMap(([first, last]) =>
      first > last
        ? []
        : [{ epoch, from: first, to: last, acknowledged: null, needs: first > settingsAt ? needs : 1 }],
    );
  });
}

/** How many disks have a write that is acknowledged under the settings of a config entry. */
export function copiesNeededBy({
  settings,
  membership,
}: Pick<SingleLeaderStatus, 'settings' | 'membership'>): number {
  const defaults = Object.fromEntries(singleLeaderOptions.map(({ name, fallback }) => [name, fallback]));
  return leastCopies(readSettings({ ...defaults, ...settings }), fullMembersOf(membership).length);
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

function endOf(epochs: LogHistory['epochs'], i: number, last: Position): number {
  return i + 1 < epochs.length ? epochs[i + 1]!.firstIndex - 1 : last.index;
}

interface Piece {
  readonly at: Position;
  readonly count: number;
  /** True if the writes were acknowledged, false if they were not. Null: they may have been. */
  readonly isTold: boolean | null;
  /** A disk that had the writes. */
  readonly disk: DiskId;
  /** True if an answering node has discarded the writes, because it keeps their values. */
  readonly isReadable: boolean;
}

interface Run extends DiscardedRun {
  readonly disk: DiskId;
  readonly answers: boolean;
}

/**
 * Divides the runs into pieces that do not overlap, even if several disks had the same writes. Within a piece, the same
 * is known about all writes, and each log contains all of them or none.
 */
function piecesOf(
  runs: readonly Run[],
  told: readonly Position[],
  logs: readonly LogHistory[],
  unread: readonly DiskId[],
): readonly Piece[] {
  return [...Map.groupBy(runs, ({ epoch }) => formatEpoch(epoch)).values()].flatMap((own) => {
    const { epoch } = own[0]!;
    const upTo = told.find((position) => sameEpoch(position.epoch, epoch))?.index ?? 0;
    const ends = logs.flatMap(({ epochs, last }) =>
      epochs.flatMap((start, i) => (sameEpoch(start.epoch, epoch) ? [endOf(epochs, i, last) + 1] : [])),
    );
    const cuts = new Set([...own.flatMap(({ from, to }) => [from, to + 1]), upTo + 1, ...ends]);
    const places = [...cuts].toSorted((a, b) => a - b);
    return places.slice(0, -1).flatMap((index, i): readonly Piece[] => {
      const having = own.filter(({ from, to }) => from <= index && index <= to);
      const [one] = having;
      if (one === undefined) return [];
      const isTold = index <= upTo ? true : judgeAcknowledged(epoch, having, unread);
      const isReadable = having.some(({ answers }) => answers);
      const count = places[i + 1]! - index;
      return [{ at: { epoch, index }, count, isTold, disk: one.disk, isReadable }];
    });
  });
}
