/**
 * The supervisor's connection to one server of a real engine with a single leader. Engines fail over in one of two ways:
 *
 *     elect    the servers choose their leader, as etcd does, and the supervisor only asks for a change and watches
 *     steps    the supervisor does it, as on PostgreSQL: it detaches the followers, promotes the furthest, and lets the
 *              others follow that one
 *
 * A *branch* is the part of a log that one leader has written, such as a timeline of PostgreSQL.
 */
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerStatus } from '../../replication/single-leader/servers/status.ts';
import type { ServerControl } from './server.ts';
import type { DroppedTail } from '../../model/dropped-rows.ts';

export interface LeaderControl extends ServerControl<ServerStatus> {
  /**
   * Present if the servers choose their leader themselves, as with Raft or Sentinel. The supervisor then only watches,
   * and calls this on the leader, or on any node if none leads, for `switchover`, `failover` and `promote`. It resolves
   * when the change has begun, and throws a ReplabError if the engine cannot do it. `to` null: the engine chooses.
   */
  readonly elect?: ((to: NodeId | null) => Promise<void>) | undefined;
  /** Whether this node still works on an election, which can outlast the promotion. `leads`: it is the newest leader. */
  readonly isElecting?: ((leads: boolean) => Promise<boolean>) | undefined;
  /** Whether the Sentinel of this node sends clients to that leader. Absent if the node has none. */
  readonly namesLeader?: ((leader: NodeId) => Promise<boolean>) | undefined;
  /** With `elect`, a leader first sends the rest of its log to the next one. */
  readonly handsOver?: true;
  /** With `elect`, a server with an empty disk starts only after others, which have data, have admitted it. */
  readonly needsAdmission?: true;
  /** Until the next election, a leader relies on what each follower has confirmed. A follower with an older disk aborts. */
  readonly remembersProgress?: true;
  /** Absent if the supervisor cannot change the leader. */
  readonly steps?: FailoverSteps | undefined;
  /** Called on the leader before a new node starts, and before a removed one stops. `readSetting()` has both. */
  admit?(node: NodeId): Promise<void>;
  dismiss?(node: NodeId): Promise<void>;
  /** For servers that discover each other: true once this one knows the `running` nodes, and no removed one. */
  knowsMembers?(running: number): Promise<boolean>;
  /** A follower leaves out the transaction that `stopped` describes. Absent if the engine cannot do that. */
  skip?(): Promise<void>;
  /**
   * Called on an old leader, which may be dead, when `next` has taken over at the offset `fork`. `last` is its last
   * status. Absent if no failover drops a commit.
   */
  openTail?(last: ServerStatus, fork: number, next: LeaderControl): TailReader;
}

/** Reads the commits after a fork from the files of an old leader, and changes none of them. */
export interface TailReader {
  read(): Promise<DroppedTail>;
  /** Under `sync`, the server answers no commit without its followers. `read` may find that it does. */
  readonly waitsForFollowers: boolean;
}

export interface FailoverSteps {
  /** A follower takes no more entries from its source, and keeps those that it has. `follow` ends that. */
  detach(): Promise<void>;
  /**
   * A follower applies what it has received, and leads a new branch. `taken`: all branches that the cluster has had. The
   * new one differs from them.
   */
  promote(taken: readonly string[]): Promise<void>;
  /**
   * The server becomes a follower of `source`. It may be a leader, and with `isForked` it must discard entries.
   * `restart`: the server cannot do that while it runs, so the supervisor restarts it with this source.
   */
  follow(source: NodeId, isForked: boolean): Promise<'done' | 'restart'>;
  /**
   * For a switchover: a leader takes no more writes, but still sends its log. When this resolves, `status().received`
   * covers every write that it has acknowledged or will acknowledge. `false` ends that, and so do `follow` and a restart.
   */
  holdWrites(isHeld: boolean): Promise<void>;
  /**
   * An old leader becomes a follower without a source, and keeps its data. `restart`: the server cannot do that while it
   * runs, so the supervisor restarts it.
   */
  resign(): Promise<'done' | 'restart'>;
}
