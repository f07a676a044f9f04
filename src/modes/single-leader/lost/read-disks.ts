import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { openDiskReader, type DiskReader } from '../../../engines/replab/disk-reader.ts';
import type { SingleLeaderNode } from '../client/view.ts';
import type { DiskId } from '../../../replication/node-id.ts';
import {
  compareEpochs,
  comparePositions,
  containsAt,
  epochAt,
  zeroPosition,
  type Position,
} from '../../../replication/log/position.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { copiesNeededBy } from '../../../replication/single-leader/observer/losses.ts';
import { readMembership } from '../../../replication/single-leader/membership.ts';
import type { LogHistory } from '../../../replication/log/survival.ts';
import { askDiscarded, type EntryCopy } from './discarded.ts';
import type { SurvivingLog } from './later-writes.ts';
import { messageOf } from '../../../lib/text.ts';

/** The lost entries on the disks of one shard. */
export interface DiskFindings extends SurvivingLog {
  readonly copies: readonly EntryCopy[];
  /** The disks that could not be read. */
  readonly unread: readonly DiskId[];
  readonly unknown: readonly string[];
  isLost(at: Position): boolean;
}

type DiskLog = NonNullable<ReturnType<DiskReader['log']>>;

/** Reads the files of all nodes, so that a dead, paused or cut-off node hides nothing. */
export async function readDisks(
  cluster: ClusterConnection,
  nodes: readonly SingleLeaderNode[],
  shard: number,
): Promise<DiskFindings> {
  const unread: DiskId[] = [];
  const unknown: string[] = [];
  const noteUnread = ({ id, disk }: SingleLeaderNode, error: unknown): [] => {
    unread.push(disk);
    unknown.push(`the disk of ${id} cannot be read: ${messageOf(error)}`);
    return [];
  };
  const disks = nodes.flatMap((node) => {
    try {
      const reader = openDiskReader(cluster, node, shard);
      const log = reader.log(null);
      return log === null ? [] : [{ node, reader, log }];
    } catch (error) {
      return noteUnread(node, error);
    }
  });
  // The cluster goes on with the log that goes furthest. A node that rejoined by a snapshot lacks the earlier entries.
  const [furthest] = disks.toSorted(
    (a, b) => comparePositions(b.log.last, a.log.last) || a.log.base.index - b.log.base.index,
  );
  const standard = furthest?.log ?? { epochs: [], last: zeroPosition };
  if (
    furthest !== undefined &&
    !disks.some(({ node, log }) => node.role !== null && contains(log, standard.last))
  )
    unknown.push(
      `${furthest.node.id} has entries that no running node has; a leader without them loses them`,
    );
  // A leader that still has its disk may have written more since its log was read.
  const isLost = (at: Position): boolean =>
    !contains(standard, at) &&
    (compareEpochs(at.epoch, standard.last.epoch) < 0 || !nodes.some(({ disk }) => disk === at.epoch.disk));
  const copies: (readonly EntryCopy[])[] = [];
  for (const { node, reader } of disks) {
    try {
      // The log comes first, so that an entry that the node discards meanwhile is not missed.
      const log = reader.log(standard)!;
      const discarded = node.role === null ? reader.discarded() : await askDiscarded(node, cluster, shard);
      copies.push(
        copyTail(log, node.disk),
        discarded.map((entry) => ({ ...entry, disk: node.disk })),
      );
      if (isLost(log.base)) unknown.push(`${node.id} has trimmed entries that the leader lacks`);
    } catch (error) {
      noteUnread(node, error);
    }
  }
  return {
    copies: copies.flat().filter(({ at }) => isLost(at)),
    unread,
    unknown,
    isLost,
    epochs: standard.epochs,
    readAfter: (index) => furthest!.reader.log(cutAfter(standard, index))!,
  };
}

function cutAfter({ epochs }: LogHistory, index: number): LogHistory {
  const last = index === 0 ? zeroPosition : { epoch: epochAt(epochs, index), index };
  return { epochs: epochs.filter(({ firstIndex }) => firstIndex <= index), last };
}

function copyTail({ tail, config }: DiskLog, disk: DiskId): readonly EntryCopy[] {
  const settings = config?.body.kind === 'config' ? (config.body.config as ModeOptions) : {};
  const needs = copiesNeededBy({ settings, membership: readMembership(settings, []) });
  return tail.map((entry) => ({
    ...entry,
    disk,
    isInLog: true,
    needs: entry.at.index > (config?.at.index ?? 0) ? needs : 1,
  }));
}

function contains({ epochs, last }: LogHistory, at: Position): boolean {
  return containsAt(epochs, last, at) === 'yes';
}
