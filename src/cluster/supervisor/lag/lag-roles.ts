import type { NodeId } from '../../../replication/node-id.ts';
import type { ReplicaReport, ShardReport } from '../../../replication/status/observer.ts';

/** The facts about a node that decide whether it lags now. */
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
  readonly member?: string;
  readonly established?: boolean;
}

/** `knowsLeaders`: false if a leader is only the word of a node, so that writes may come from any node. */
export function readLagRole(
  id: NodeId,
  members: readonly NodeId[],
  shards: readonly ShardReport[],
  knowsLeaders: boolean,
): LagRole {
  const isBehind = shards.some(({ replicas }) => (replicas[id]?.behind ?? 0) > 0);
  const { roles, replicas } = shards[0]!;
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

/** True while a new leader or a new member waits until the followers have an entry of the log. */
export function awaitsFollowers(shards: readonly ShardReport[]): boolean {
  return shards.some(({ replicas, writers }) =>
    Object.entries<LogReplica>(replicas).some(([id, { established, member = 'full', behind }]) =>
      id === writers[0] ? established === false : member !== 'full' && behind === 0,
    ),
  );
}

function findLeader({ writers, lastWriter }: ShardReport): NodeId | null {
  return writers[0] ?? lastWriter;
}

function hearsLeaderOf({ replicas, writers: [leader] }: ShardReport, id: NodeId): boolean | null {
  const own: LogReplica | undefined = replicas[id];
  if (own === undefined || leader === undefined) return null;
  return own.leader === leader && own.copy === null && own.member === 'full';
}
