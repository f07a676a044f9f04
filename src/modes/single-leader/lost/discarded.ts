import type { ClusterLogin } from '../../../cluster/client/cluster-connection.ts';
import { openNodeReader } from '../../../engines/replab/node-reader.ts';
import { shardCount } from '../../../model/shard-view.ts';
import type { SingleLeaderNode, SingleLeaderSnapshot } from '../client/view.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { DiscardedEntry } from '../../../replication/log/discarded.ts';
import { nodeOfDisk, parseDisk, type DiskId, type NodeId } from '../../../replication/node-id.ts';
import {
  comparePositions,
  formatPosition,
  parsePosition,
  sameEpoch,
  type Position,
} from '../../../replication/log/position.ts';
import { judgeAcknowledged } from '../../../replication/single-leader/observer/losses.ts';
import { parseShards, withSeen } from '../../../replication/log/token.ts';

/** An entry as one disk has it. */
export interface EntryCopy extends DiscardedEntry {
  readonly disk: DiskId;
  /** The node has not discarded it yet. */
  readonly isInLog?: true;
}

/** An entry that nodes discarded, with the names of all these nodes. */
export interface GivenUp {
  readonly nodes: readonly NodeId[];
  readonly shard: number;
  readonly entry: DiscardedEntry;
  readonly copies: readonly EntryCopy[];
  /** Null: the write may have been acknowledged. */
  readonly acknowledged: boolean | null;
}

export interface DiscardedFilter {
  readonly node: NodeId | null;
  readonly shard: number | null;
}

/** Returns the entries that nodes discarded, each position once. They are in the order of shards, then of positions. */
export async function readDiscarded(
  cluster: ClusterLogin,
  snapshot: SingleLeaderSnapshot,
  asked: DiscardedFilter,
): Promise<readonly GivenUp[]> {
  const views = snapshot.nodes.filter(({ id, received }) =>
    asked.node === null ? received !== null : id === asked.node,
  );
  const shards =
    asked.shard === null ? Array.from({ length: shardCount(snapshot) }, (_, i) => i) : [asked.shard];
  const all: GivenUp[] = [];
  const unread = snapshot.nodes.filter((node) => !views.includes(node)).map(({ disk }) => disk);
  for (const shard of shards) {
    const copies: EntryCopy[] = [];
    for (const view of views)
      for (const entry of await askDiscarded(view, cluster, shard))
        copies.push({ ...entry, disk: view.disk });
    for (const one of joinCopies(copies, { snapshot, shard, unread })) all.push(one);
  }
  return all;
}

interface Evidence {
  readonly snapshot: SingleLeaderSnapshot;
  readonly shard: number;
  /** The present disks whose entries were not read. */
  readonly unread: readonly DiskId[];
  /** Positions for which clients have recorded an `ok`. */
  readonly recorded?: readonly Position[];
}

/** Joins the copies of each entry, in the order of positions, and judges whether it was acknowledged. */
export function joinCopies(
  all: readonly EntryCopy[],
  { snapshot, shard, unread, recorded = [] }: Evidence,
): readonly GivenUp[] {
  // A leader acknowledges the writes of its epoch in order.
  const upTo = recorded.reduce(withSeen, readPositions(snapshot.lost.upTo, shard));
  const atMost = readPositions(snapshot.lost.atMost ?? [], shard);
  const confirmed = new Set(recorded.map(formatPosition));
  const mayHave = [...unread, ...snapshot.lost.former.map((name) => parseDisk(name)!)];
  return [...Map.groupBy(all, ({ at }) => formatPosition(at)).values()]
    .map((copies): GivenUp => {
      const { disk: _, needs: __, isInLog: ___, ...entry } = copies[0]!;
      const isRuledOut = atMost.some(
        ({ epoch, index }) => sameEpoch(epoch, entry.at.epoch) && entry.at.index > index,
      );
      const judged =
        isUpTo(entry.at, upTo) ||
        (judgeAcknowledged(entry.at.epoch, copies, mayHave) ?? (isRuledOut ? false : null));
      const isInDoubt = hasTimedOut(snapshot, shard, entry.at) && !confirmed.has(formatPosition(entry.at));
      const acknowledged = judged === true && isInDoubt ? null : judged;
      const nodes = [...new Set(copies.map(({ disk }) => nodeOfDisk(disk)))];
      return { nodes, shard, entry, copies, acknowledged };
    })
    .toSorted((a, b) => comparePositions(a.entry.at, b.entry.at));
}

function readPositions(positions: readonly string[], shard: number): readonly Position[] {
  return positions.flatMap((text) => parseShards(text)?.[String(shard)] ?? []);
}

export async function askDiscarded(
  view: SingleLeaderNode,
  cluster: ClusterLogin,
  shard: number,
): Promise<readonly DiscardedEntry[]> {
  if (view.received === null)
    throw new ReplabError('node-down', { cluster: cluster.name, node: view.id, state: view.state });
  using reader = openNodeReader(view, { cluster, shard });
  return await reader.discarded();
}

function hasTimedOut({ lost }: SingleLeaderSnapshot, shard: number, at: Position): boolean {
  return lost.timedOut.some((run) => {
    const { epoch, index } = parsePosition(run.first)!;
    return (
      run.shard === shard && sameEpoch(epoch, at.epoch) && index <= at.index && at.index < index + run.count
    );
  });
}

function isUpTo(at: Position, upTo: readonly Position[]): boolean {
  return upTo.some(({ epoch, index }) => sameEpoch(epoch, at.epoch) && at.index <= index);
}
