import type { LogPoint } from '../../log/log-point.ts';
import type { NodeId } from '../../node-id.ts';
import type { ReplicaStatus } from '../../protocol.ts';
import type { SlotStatus } from '../../status/inactive-slots.ts';

/** The followers for which a commit waits, by the settings of the server itself. */
export interface SyncRuleView {
  readonly needed: number;
  /**
   * The server's names for the followers that count and are connected. A node of replab's own clusters has its id. Null: each
   * node that replicates from it counts.
   */
  readonly connected: readonly string[] | null;
  /** A commit goes on without its followers after this time. */
  readonly timeoutMs?: number;
  /** A follower confirms a commit only once it has applied it. */
  readonly waitsForApply?: true;
  /** The setting and its value, as a clause. */
  readonly setting: string;
}

export interface WriteRefusal {
  /** A few words, such as `out of memory`. */
  readonly why: string;
  /** The same as a clause without the node's name. */
  readonly clause: string;
  /** Writes do not fail, but wait until the cause has ended. */
  readonly isBlocking?: true;
  /** The server hides a setting that would tell. */
  readonly isUncertain?: true;
}

/** The status of one database server, from a direct probe. */
export interface ServerStatus extends ReplicaStatus, SlotStatus {
  /** The server takes writes as a leader. */
  readonly leads: boolean;
  /** The branch (one leadership, such as a timeline) on which its log ends; null while it has no data. */
  readonly branch: string | null;
  /**
   * The earlier branches of its log, the oldest first, each with the last offset that the log has of it. The list may begin
   * late, but must never have a wrong ancestor. It is empty for the first branch, and if the server does not know where its
   * data came from.
   */
  readonly ancestors: readonly LogPoint[];
  /**
   * Only for an engine with MySQL's GTIDs. `all` is the set of transactions that the server has received, and `uuid`
   * marks those that it writes itself. A follower can have such transactions at any offset: `followerWrites` counts
   * those that it wrote while it followed.
   */
  readonly gtids?: { readonly all: string; readonly uuid: string; readonly followerWrites?: number };
  /**
   * The GTID of the last transaction that a client wrote on this follower, if the server can tell that without `gtids`.
   * Such transactions are no branch, and do not count in its offsets.
   */
  readonly errant?: string;
  /** The engine's own number for the epoch of `branch`, such as a term; null if it has none. */
  readonly epochNumber: number | null;
  readonly received: number;
  /** Reads at the server show the log up to this offset. */
  readonly applied: number;
  /** The node from which it is set up to copy. Null for a leader, and for a follower without a known source. */
  readonly source: NodeId | null;
  /** Only in replab's own clusters: the address from which it is set up to copy, if that is no node's. */
  readonly foreignSource?: string;
  /** Its connection to `source` works. The engine must notice a silence within about `election-timeout`. */
  readonly hearsSource: boolean;
  /** The node that has removed log which this follower needs from it. Only a full copy helps, and `source` is null. */
  readonly logGoneAt?: NodeId;
  /** The progress of a full copy of the data; null if there is none. */
  readonly copy: { readonly bytes: number; readonly totalBytes: number } | null;
  /** A leader acknowledges writes although fewer followers have them than `sync` asks for. */
  readonly degraded: boolean;
  /** Only for a server that can tell for which followers its commits wait. */
  readonly syncRule?: SyncRuleView;
  /** It receives its leader's log, and applies none of it. */
  readonly isApplyPaused?: boolean;
  /** Why the server rejects or holds back every write while it leads. */
  readonly refusal?: WriteRefusal | undefined;
  /** Under its settings, a kill can take its last commits, and its offset after a start does not show that. */
  readonly losesAtKill?: boolean;
  /** A session can choose such settings for itself, unseen by a probe. */
  readonly allowsAsyncCommit?: true;
  /** It follows, and yet accepts writes of clients, which do not show in its offsets. */
  readonly isWritableFollower?: true;
  /** For a follower that always accepts such writes: an id that changes whenever a client commits there. */
  readonly localCommit?: string | undefined;
  /** A server that leads again goes on with its old branch, and a new leader may not begin one. So offsets repeat. */
  readonly reusesBranches?: true;
  /** Why its log can contain an offset and lack the write, as a clause. A takeover by it sets `isRewritten`. */
  readonly doubt?: string | null;
  /** The engine cannot turn this follower into a leader. */
  readonly cannotLead?: true;
  /** If it has halted at a transaction: the part of the text `stopped` that comes from the server itself. */
  readonly haltReason?: string | undefined;
  /** Whether `skip` is the remedy for `stopped`. False: `manualFix` is. Absent: the node needs a new disk. */
  readonly needsSkip?: boolean;
  readonly manualFix?: string | undefined;
  /** Changes whenever the data change. An engine whose log grows without writes has it, so that its digest stays valid. */
  readonly dataVersion?: string;
  /** Its data may have a commit that `applied` does not cover yet. It then has no digest to compare with a follower's. */
  readonly isAheadOfLog?: true;
  /** A hash of all data at `applied`; null if it is not known. The host of the server fills it in. */
  readonly digest: string | null;
}
