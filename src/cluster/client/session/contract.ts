/** The options and results of a `Session`: one user's reads and writes, with guarantees such as read-your-writes. */
import type { ChoiceRng } from '../../../lib/choice-rng.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Answered } from '../key-value.ts';
import type { RequestParts } from '../node-connection.ts';
import type { Guarantee } from './guarantees.ts';
import type { Moved, ReadWait } from './read-in-order.ts';
import type { ReadPolicy } from './read-policy.ts';
import type { SessionState } from './state.ts';

export interface SessionOptions {
  /** The name of the user. Null: the session has no name, so its writes carry no number and cannot be repeated. */
  readonly as: string | null;
  readonly guarantees?: readonly Guarantee[];
  /**
   * The rule for the choice of nodes. If left out, the session reads at the leader, or at the nearest node if the mode
   * has no leader.
   */
  readonly read?: ReadPolicy;
  /** The session shows nodes the highest epoch that it has seen, which fences the leader of an older one. */
  readonly showEpoch?: boolean;
  /** The region of the client. If left out, the client is beside the nodes. */
  readonly region?: string | null;
  /** The session connects as a user's program does, so the faults that break commits (traps) apply to its writes. */
  readonly asApp?: boolean;
  /** These nodes count as the nearest ones. */
  readonly near?: readonly NodeId[] | undefined;
  /** How long a read waits for a replica to catch up with what the session has seen; one second if left out. */
  readonly waitMs?: number;
  /** The state that an earlier command has saved. The session continues from there. */
  readonly state?: SessionState | null;
  /**
   * Saves the state. Called before a write is sent, because its number must not be used again, and after each operation
   * (`done`).
   */
  keep?(state: SessionState, done: boolean): void;
  /** The source of random choices. Its seed decides where the round robin begins. */
  readonly rng?: ChoiceRng;
}

export interface SessionWriteOptions {
  readonly at?: NodeId | null;
  readonly withinMs: number;
  /**
   * Repeats the write with this number, whose outcome was unknown. The write happens only once, even if the first
   * attempt succeeded.
   */
  readonly repeat?: number;
  readonly parts?: Pick<RequestParts, 'level' | 'context'>;
}

export interface SessionReadOptions {
  readonly withinMs: number;
  /** Replaces the policy of the session for this read. */
  readonly policy?: ReadPolicy;
  /** Chooses the node by this snapshot of the whole cluster, instead of asking the supervisor for one. */
  readonly snapshot?: Snapshot;
  readonly parts?: Pick<RequestParts, 'level' | 'replicas'>;
}

/** A position that the session has seen, but that a node's log does not contain and will not get. */
export interface Lost {
  readonly node: NodeId;
  /** The lost position, such as `1@n1/7`. */
  readonly token: string;
  /** The last position that the node's log shares with the log that had it. */
  readonly forkedAt: string;
  /** Only on real engines, where a position may be later than its write: the log may still have the write. */
  readonly perhaps?: true;
}

interface Done extends Answered {
  readonly lost: readonly Lost[];
}

export interface SessionWrite extends Done {
  readonly seq: number;
}

export interface SessionRead extends Done {
  /** The role of the node that answered, out of the mode's `readRoles`; `replica` if all nodes are alike. */
  readonly role: string;
  /**
   * The waits at replicas that lacked data which the session had seen. Each wait ended when the replica had the data,
   * or when the time was up.
   */
  readonly waited: readonly ReadWait[];
  /** The replicas that could not serve the read, and the reasons. */
  readonly moved: readonly Moved[];
  /** The replica to which the policy `sticky` pins this user. Another one answers if this one cannot. */
  readonly home: NodeId | null;
  /**
   * The outcome of the session's own write of this key is unknown. The write may still happen later, so the value says nothing
   * about it.
   */
  readonly indeterminate: boolean;
}
