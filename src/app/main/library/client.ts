import type { Lost } from '../../../cluster/client/session/contract.ts';
import type { Guarantee } from '../../../cluster/client/session/guarantees.ts';
import type { Moved, ReadWait } from '../../../cluster/client/session/read-in-order.ts';
import type { SessionCounts } from '../../../cluster/client/session/state.ts';
import type { IssuedToken, SessionToken } from '../../../cluster/client/session/token.ts';
import type { SqlAnswer } from '../../../cluster/client/sql.ts';
import type { ValueEdit } from '../../../replication/requests/edit.ts';
import type { ColumnValue } from '../../../replication/log/entry.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { PositionView } from '../../../replication/log/position-view.ts';
import type { StandIn } from '../../../replication/requests/request.ts';
import type { Role } from '../../../replication/single-leader/status.ts';
import type { AnyRole } from './snapshots.ts';

export interface ClientOptions {
  /** The name of the user of this client. `sticky` chooses the node by it. With a name, each write has a number. */
  readonly as?: string;
  /** The guarantees about the order of this client's operations. `monotonic` and `causal` each stand for several. */
  readonly guarantees?: readonly (Guarantee | 'monotonic' | 'causal')[];
  /**
   * The node for reads: `leader`, `follower`, `any` (in turn), `nearest`, `sticky`, `leader-for:1m`, or the name of a
   * node. If absent: the leader, or the nearest node if there is none.
   */
  readonly read?: string;
  /**
   * How long a read waits for a replica that lacks data which this client has seen. Then the read goes to another
   * replica.
   */
  readonly waitMs?: number;
  /** The client shows nodes the highest epoch that it has seen, which fences the leader of an older one. */
  readonly showEpoch?: boolean;
  /** The region of this client, in a cluster with regions. It determines the latency to each node. */
  readonly region?: string;
  /** The time limit of an operation. After it, a read has failed, and the outcome of a write is `unknown`. */
  readonly timeoutMs?: number;
  /** The seed of random choices, such as the first node for `follower` and `any`. */
  readonly seed?: number;
}

/** The node that did an operation, and its position in the log. */
export interface Done {
  readonly node: NodeId;
  readonly at: PositionView;
  /** Data that this client had seen and that a failover has lost. The client continues without them. */
  readonly lost: readonly Lost[];
  /** Without a leader: the replicas that have confirmed the write, or answered the read. */
  readonly holders?: readonly NodeId[];
  /** With a sloppy quorum: the nodes that took part in place of replicas. */
  readonly standIns?: readonly StandIn[];
}

export interface WriteDone extends Done {
  /** The number of replicas that had the write when it was acknowledged, including the leader. */
  readonly copies: number;
}

/** The values of a key. Without a leader, concurrent writes can leave several. */
interface Values {
  readonly values: readonly string[];
}

export interface PutDone extends WriteDone, Values {}

/** The result of a read. Without a leader, its type is `ReadDone<'replica'>`. */
export interface ReadDone<R extends string = Role> extends Done, Values {
  /** Null: there is no such key. If the key has several values, this is the newest: merge `values` before you write. */
  readonly value: string | null;
  /** `leader` or `follower`; `replica` if the cluster has no leader. */
  readonly role: R;
  /** The replicas where the read waited for data that this client had seen, and how long it waited. */
  readonly waited: readonly ReadWait[];
  /** The replicas that could not serve the read, and the reasons. */
  readonly moved: readonly Moved[];
  /**
   * True if the outcome of a write by this client to this key is unknown. The value does not show whether that write
   * happened.
   */
  readonly indeterminate: boolean;
}

/** `one`, `quorum`, `all`, `local-quorum`, `each-quorum` or a number of replicas. Only clusters without a leader have levels. */
type Level = string | number;

export interface GetOptions {
  /** The node for this read, if it differs from that for the client's other reads. */
  readonly read?: string;
  /** How many replicas must answer. */
  readonly r?: Level;
  /** Only these replicas are read. */
  readonly replicas?: readonly NodeId[];
}

export interface PutOptions {
  /** Only this node may take the write, even if another one leads. */
  readonly at?: string;
  /** How many replicas must have the write before it is acknowledged. */
  readonly w?: Level;
}

export interface SqlOptions {
  /** The values for each `?` in the statements. */
  readonly params?: readonly ColumnValue[];
  /** For statements that only read: the node, if it differs from that for the client's other reads. */
  readonly read?: string;
  /** For statements that write: only this node may take them. */
  readonly at?: string;
  /** For statements that write: the transaction stays open for this time before it commits. */
  readonly holdMs?: number;
}

export interface SqlDone extends Done, SqlAnswer {
  /** As for other writes; null if the statements only read. */
  readonly copies: number | null;
}

/**
 * Reads and writes keys as an application does. The connections go through the proxy, so that network faults affect
 * them. A failed operation throws ReplabError; its `definite` says whether the operation certainly did not happen. A
 * write that may have happened is never sent again. During an automatic failover, operations wait for the new leader.
 * The operations of one client run one after another, those of several clients at the same time.
 */
export interface Client<R extends string = AnyRole> {
  get(key: string, options?: GetOptions): Promise<ReadDone<R>>;
  /**
   * Without a leader, the put of a client with a name (`as`) replaces the values that this client has read. Without a name it
   * replaces all.
   */
  put(key: string, value: string, options?: PutOptions): Promise<PutDone>;
  /** `deleted`: the number of keys that existed. */
  del(...keys: readonly string[]): Promise<WriteDone & { readonly deleted: number }>;
  /**
   * Not idempotent: if the outcome is unknown, read the key before you repeat the operation. `value`: a 64-bit integer
   * in decimal.
   */
  incr(key: string, by?: number | bigint): Promise<WriteDone & { readonly value: string }>;
  /** With several leaders: changes a set, a map or a text, as in `edit('cart', { verb: 'add', name: 'milk' })`. */
  edit(
    key: string,
    edit: ValueEdit,
    options?: Pick<PutOptions, 'at'>,
  ): Promise<WriteDone & { readonly value: string | null }>;
  /** As `expected` and as `value`, null stands for "no such key". The result has the value after the operation. */
  cas(key: string, expected: string | null, value: string | null): Promise<Swapped>;
  /** With a single leader: runs the statements as one transaction. If they only read, any node can answer. */
  sql(statements: string, options?: SqlOptions): Promise<SqlDone>;
  /** The data that this client has seen, for another client of the same user, for example on another device. */
  token(): IssuedToken;
  /** Adds the data that another client has seen. Throws ReplabError `bad-token` if that was in another cluster. */
  learn(token: SessionToken): void;
  /**
   * The cost of the guarantees: how many reads the leader and the followers served, and the number of waits, moves and
   * losses.
   */
  readonly counts: SessionCounts;
  close(): void;
}

export interface Swapped extends WriteDone {
  readonly swapped: boolean;
  readonly value: string | null;
}
