import type { LogReplicaReport } from '../../../replication/single-leader/observer/replica-view.ts';
import type {
  FailoversView,
  LagView,
  LeaderView,
  LostView,
} from '../../../replication/single-leader/observer/view.ts';
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import type { Lineage } from '../../../replication/single-leader/servers/lineage.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';

/** A snapshot of a cluster with one leader for each shard. */
export interface SingleLeaderSnapshot extends Snapshot {
  /** The leaders, sorted by shard. If a shard has several, the newest comes first. */
  readonly leaders: readonly LeaderView[];
  readonly lost: LostView;
  readonly failovers: FailoversView;
  /** The votes that an election needs; 0 without quorum failover. */
  readonly votesNeeded: number;
  /** Only on real engines: the epoch of each branch of their logs, and the thing that the index of a position counts. */
  readonly branches?: Lineage;
  readonly unit?: string;
  readonly nodes: readonly SingleLeaderNode[];
}

export type Nullable<T> = { readonly [K in keyof T]: T[K] | null };

/** The log of a replica. All fields, and those of `lag`, are null if the node did not answer. */
export type LogReplicaView = Omit<Nullable<LogReplicaReport>, 'lag'> & { readonly lag: LagView };

export interface SingleLeaderNode extends NodeView, LogReplicaView {
  readonly role: LogReplicaView['role'];
  readonly replicas: readonly (LogReplicaView & { readonly shard: number })[];
}

export function hasSingleLeader(snapshot: Snapshot): snapshot is SingleLeaderSnapshot {
  return snapshot.mode === 'single-leader';
}

/**
 * Gives access to the fields that only clusters with a leader have. Throws `unsupported` for another cluster. `what`:
 * the thing that the cluster lacks, such as `log`.
 */
export function withLeaders(snapshot: Snapshot, what: string, advice?: string): SingleLeaderSnapshot {
  if (hasSingleLeader(snapshot)) return snapshot;
  throw unsupportedWithoutLeader(snapshot, what, advice);
}

/** `advice`: how this cluster reaches the same aim. Without it, the error advises a single-leader cluster. */
export function unsupportedWithoutLeader(
  { cluster, mode }: Snapshot,
  what: string,
  advice?: string,
): ReplabError {
  const detail = `The mode ${mode} has no ${what}`;
  return new ReplabError('unsupported', {
    cluster,
    detail,
    ...(advice === undefined ? { neededMode: 'single-leader' } : { advice }),
  });
}
