import type { Hash48 } from '../../lib/hash.ts';
import type { DiscardedRun } from '../log/discarded.ts';
import type { DiskId, NodeId } from '../node-id.ts';
import type { Epoch, EpochStart, Position } from '../log/position.ts';
import type { ReplicaStatus } from '../protocol.ts';
import type { Digest } from '../store/store.ts';
import type { FailoverSettings } from './failover-options.ts';
import type { Membership } from './membership.ts';

export type Role = 'leader' | 'follower';

/** Why a follower applies no more entries. */
export interface Halt {
  readonly at: Position;
  /**
   * `misfit`: the entry at this position does not fit, and `skip` can leave it out. `pages-misfit`: the same in a wal
   * log, where later pages depend on it. `page-size` and `diverged`: no single entry is the cause.
   */
  readonly cause: 'misfit' | 'pages-misfit' | 'page-size' | 'diverged';
  readonly reason: string;
}

/** Everything that screens, tests and invariants need to know about a replica, as plain data. */
export interface SingleLeaderStatus extends ReplicaStatus {
  readonly role: Role;
  readonly disk: DiskId;
  /** The epoch that it leads or follows: the highest one it has promised. */
  readonly epoch: Epoch;
  /** It leads and follows no epoch below this one. Never below `epoch`. */
  readonly voted: Epoch;
  /**
   * The node that it takes entries from: itself if it leads. Null if it has heard no leader in this epoch, or suspects
   * it.
   */
  readonly leader: NodeId | null;
  readonly received: Position;
  /** The last position that is committed to this disk; never beyond `received`. */
  readonly durable: Position;
  readonly applied: Position;
  /** The last position that enough followers have for the setting `sync`, as far as this replica knows. */
  readonly committed: Position;
  /** For each epoch, the last position that its leader is known to have acknowledged. */
  readonly acknowledged: readonly Position[];
  /** Writes that were cut off this disk's log, because other leaders went on without them. */
  readonly discarded: readonly DiscardedRun[];
  /** A hash of all entries up to `received`. */
  readonly chain: Hash48;
  /** The log has the entries after this position. Earlier ones were trimmed, or came in a snapshot. */
  readonly base: Position;
  readonly epochs: readonly EpochStart[];
  readonly logBytes: number;
  readonly digest: Digest;
  /** Some digests since the replica started, in any order. After a rewind, they may belong to entries that were cut. */
  readonly pastDigests: readonly PastDigest[];
  /**
   * True if its log ends in entries that the leader does not have, or may not have. It serves no reads until these are
   * undone.
   */
  readonly rewinding: boolean;
  /** True while the setting `rejoin` does not let it discard writes that the leader lacks, or replace its trimmed log. */
  readonly keptOut: boolean;
  /** It has only the published part of the tables, so it can never lead. */
  readonly hasSubset: boolean;
  /** For code; `stopped` says the same as text for people. If the store has failed, only `stopped` is set. */
  readonly halt: Halt | null;
  /** The transactions of `sql --hold` whose time is not over. */
  readonly openTransactions: number;
  /** The live settings in force, as text. */
  readonly settings: Readonly<Record<string, string>>;
  /**
   * Index of the log entry that has these settings; 0 if there is none, and they are the options that this node was
   * started with.
   */
  readonly settingsAt: number;
  /** True while a leader acknowledges writes without its lost synchronous followers (`on-sync-lost degrade`). */
  readonly degraded: boolean;
  /** True during a switchover: requests wait until it is certain which node leads. */
  readonly holding: boolean;
  /** From the same entry as the settings. */
  readonly membership: Membership;
  /** True for a leader, unless quorum failover makes it wait until a majority has its epoch and its members. */
  readonly established: boolean;
  /** Whether a leader has its lease; null for a follower, and if the settings ask for none. */
  readonly lease: boolean | null;
  /** True while a follower tries to become the leader. */
  readonly candidate: boolean;
  /** The epoch of another leader that this one hears and ignores, because fencing is off. */
  readonly rival: Epoch | null;
  /** How this leader took over by itself; null if an operator promoted it, and after a restart. */
  readonly takeover: Takeover | null;
  /** Null unless this follower copies a snapshot, or catches up after one. */
  readonly copy: CopyStatus | null;
  /** The followers that a leader serves, as it knows them. */
  readonly followers: readonly FollowerStatus[];
}

/** The digest after an entry, and the chain hash of that entry. */
export interface PastDigest {
  readonly digest: Digest;
  readonly chain: Hash48;
}

export interface CopyStatus {
  readonly phase: 'copying' | 'catching-up';
  readonly from: NodeId;
  /** The position of the snapshot. */
  readonly at: Position;
  readonly bytes: number;
  /** An estimate from the keys so far, until the copy is complete. Never below `bytes`; 0 before the first chunk. */
  readonly totalBytes: number;
}

/** The phases of an automatic failover, by the clock of the new leader. */
export interface Takeover {
  readonly from: Epoch;
  readonly by: Exclude<FailoverSettings['failover'], 'manual'>;
  /** From the last heartbeat of the old leader until the timeout. */
  readonly detectionMs: number;
  /** From then until this node led. */
  readonly choiceMs: number;
  /** From then until the others followed it; null before that. */
  readonly reconfigurationMs: number | null;
}

export interface FollowerStatus {
  readonly id: NodeId;
  readonly disk: DiskId;
  readonly received: Position;
  readonly durable: Position;
  readonly applied: Position;
  readonly unackedBytes: number;
  readonly unackedEntries: number;
}
