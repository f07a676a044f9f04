/**
 * Reads from the latest probes what `replab lag` has to know about a node: whom it replicates from, and whether it is ready
 * to be delayed. For example, n2 follows the leader n1 and has all its writes:
 *
 *     { follows: true, sources: ['n1'], isConnected: true, isBehind: false }
 */
import type { NodeId } from '../../../replication/node-id.ts';
import type { ReplicaReport, ShardReport } from '../../../replication/status/observer.ts';

export interface LagRole {
  readonly follows: boolean;
  /** The nodes from which it gets writes; none for the only leader. */
  readonly sources: readonly NodeId[];
  /** It has its copy of the data, and hears its leaders. Null: it or a leader did not answer. */
  readonly isConnected: boolean | null;
  readonly isBehind: boolean;
}

/** Only modes with one leader have these fields. */
interface LogReplica extends ReplicaReport {
  readonly leader?: NodeId | null;
  readonly copy?: object | null;
  /** `full` once the node has joined. */
  readonly member?: string;
  /** False while a new leader waits until a majority has its epoch. */
  readonly established?: boolean;
}

/** `knowsLeaders` is false in modes in which no node follows another, even if a node calls itself the leader. */
export function readLagRole(
  id: NodeId,
  members: readonly NodeId[],
  shards: readonly ShardReport[],
  knowsLeaders: boolean,
): LagRole {
  const isBehind = shards.some(({ replicas }) => (replicas[id]?.behind ?? 0) > 0);
  const { roles, replicas } = shards[0]!;

  // Without a single leader, writes may come from any other node.
  if (!knowsLeaders || !('leader' in roles))
    return {
      follows: roles['followers']?.includes(id) ?? false,
      sources: members.filter((other) => other !== id),
      isConnected: id in replicas ? true : null,
      isBehind,
    };

  const followed = shards.filter((shard) => findLeader(shard) !== id);
  const contacts = followed.map((shard) => hearsLeaderOf(shard, id));
  return {
    follows: followed.length > 0,
    sources: [...new Set(followed.flatMap((shard) => findLeader(shard) ?? []))],
    isConnected: contacts.includes(null) ? null : !contacts.includes(false),
    isBehind,
  };
}

/** True while a new leader or a new member waits until the followers have a log entry, which a lag would hold up. */
export function awaitsFollowers(shards: readonly ShardReport[]): boolean {
  for (const { replicas, writers } of shards) {
    for (const [id, { established, member = 'full', behind }] of Object.entries<LogReplica>(replicas)) {
      const isLeader = id === writers[0];
      if (isLeader && established === false) return true;
      if (!isLeader && member !== 'full' && behind === 0) return true;
    }
  }
  return false;
}

function findLeader({ writers, lastWriter }: ShardReport): NodeId | null {
  return writers[0] ?? lastWriter;
}

function hearsLeaderOf({ replicas, writers: [leader] }: ShardReport, id: NodeId): boolean | null {
  const replica: LogReplica | undefined = replicas[id];
  if (replica === undefined || leader === undefined) return null;
  return replica.leader === leader && replica.copy === null && replica.member === 'full';
}
