import type {
  LogReplicaView,
  Nullable,
  SingleLeaderSnapshot,
} from '../../../modes/single-leader/client/view.ts';
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import type { Layout } from '../../../replication/layout.ts';
import type { HintTotals, LeaderlessReplicaReport } from '../../../replication/leaderless/observer.ts';
import type {
  RegionReplicaReport,
  RegionsReport,
} from '../../../replication/multi-leader/observer/observer.ts';
import type { Role } from '../../../replication/single-leader/status.ts';

/**
 * The role of a node in a cluster that may have any mode: `leader`, `follower` or `replica`. A test that declares
 * `let cluster: Cluster` knows the mode, but the compiler does not. With `any`, it can use the cluster's snapshot as a
 * `Snapshot`, whose roles are `'leader' | 'follower'`, and can also compare a role with `'replica'`.
 */
// oxlint-disable-next-line typescript/no-explicit-any
export type AnyRole = any;

/** A node has the fields of its replica of the first shard. */
type NodeWith<Replica> = Omit<NodeView, 'role' | 'replicas'> &
  Replica & { readonly replicas: readonly (Replica & { readonly shard: number })[] };

/** If a node does not answer, its fields are null. The `Groups` stay, and their fields are null. */
type Observed<Report, Groups extends keyof Report> = Nullable<Omit<Report, Groups>> & {
  readonly [K in Groups]: Nullable<Report[K]>;
};

/** The state of a cluster in the default mode, single-leader. In other modes, only the fields of `CommonSnapshot` exist. */
export interface DefaultSnapshot<R extends string = Role> extends Omit<SingleLeaderSnapshot, 'nodes'> {
  readonly nodes: readonly NodeWith<Omit<LogReplicaView, 'role'> & { readonly role: R | null }>[];
}

/** On a real engine, `traffic` and `held` are absent. */
export interface MultiLeaderSnapshot extends Snapshot, RegionsReport {
  readonly mode: 'multi-leader';
  readonly nodes: readonly NodeWith<Observed<RegionReplicaReport & { readonly role: Role }, 'traffic'>>[];
}

/** On a real engine, `layout` and `hints` are absent, and of the mode's own fields a node has only `differsFrom`. */
export interface LeaderlessSnapshot extends Snapshot {
  readonly mode: 'leaderless';
  readonly layout: Layout;
  /** The sum over the nodes that answer. */
  readonly hints: HintTotals;
  readonly nodes: readonly NodeWith<
    Observed<LeaderlessReplicaReport & { readonly role: 'replica' }, 'hints' | 'antiEntropy'>
  >[];
}

export interface SnapshotByMode {
  readonly 'single-leader': DefaultSnapshot;
  readonly 'multi-leader': MultiLeaderSnapshot;
  readonly leaderless: LeaderlessSnapshot;
}
