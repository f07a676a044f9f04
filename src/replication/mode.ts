/**
 * The contract of a replication mode, such as single-leader or leaderless. A `Mode` tells the rest of replab which options
 * it has, which requests it accepts, and how its health is judged. `RunnableMode` adds the replica itself.
 *
 * For example, the `OptionSpec` named `sync` yields the flag `up --sync`, the name in `set sync=1`, and their help and completion.
 */
import type { Accepted } from './requests/accepted.ts';
import type { NodeRegions } from './layout.ts';
import type { MessageNotes } from './messages/message-notes.ts';
import type { NodeId } from './node-id.ts';
import type { ModeFields, ObservedCluster, Observer } from './status/observer.ts';
import type { Boot, ModeOptions, Replica, ReplicaStatus } from './protocol.ts';

export interface OptionSpec {
  readonly name: string;
  readonly placeholder: string;
  readonly summary: string;
  /** The default value. */
  readonly fallback: string;
  /** The default, for an option whose default depends on the size of the cluster. */
  fallbackFor?(members: readonly NodeId[]): string;
  /** True if `set NAME=VALUE` can change it on a running cluster. */
  readonly live: boolean;
  /** Not `live`, but no stored data depend on it, so `up` can change it for a cluster that `down --keep` has left. */
  readonly changesAtStart?: true;
  /**
   * Nodes act on this live option by themselves, as on `anti-entropy`. So when `up` restarts a cluster with a new
   * value, the nodes get it before they start. Any value must fit all other options.
   */
  readonly actsWithoutRequest?: true;
  /** Values of a live option that only `up` can choose: `set` can change the option neither to them nor from them. */
  readonly fixedValues?: readonly string[];
  /** A prefix, such as `custom=`, after which a value has the path of a file. Nodes get that as an absolute path. */
  readonly pathAfter?: string;
  /**
   * Null if `text` is valid; otherwise what was expected. It is a function and not a schema, so that a node saves the
   * memory of a schema library.
   */
  check(text: string, members: readonly NodeId[]): string | null;
}

/** A name for several settings that belong together. */
export interface ModePreset {
  readonly name: string;
  readonly summary: string;
  readonly settings: ModeOptions;
}

/** Says which acknowledged writes each combination of settings may lose. */
export interface LossTable {
  readonly title: string;
  /** The rows are true for clusters of up to `maxNodes` nodes. All rows name the same settings. */
  rows(maxNodes: number): readonly LossRow[];
  readonly notes: readonly string[];
}

export interface LossRow {
  readonly settings: ModeOptions;
  /** The writes at risk in clusters of `fromNodes` nodes or more. Null: no cluster loses any. */
  readonly loses: { readonly fromNodes: number; readonly writes: string } | null;
}

/** The facts about a replica that a node shows to clients. */
export interface ReplicaFacts {
  /** The role in the words of Redis, because tools compare them: a master takes writes. */
  readonly role: 'master' | 'slave';
  /** The node to which a slave sends clients. Null: none is known, or the mode has no leader. */
  readonly primary: NodeId | null;
  readonly connectedReplicas: number;
  /** `INFO` shows them as `rl_NAME`, and `RL.WHO` as JSON; null: not known. */
  readonly shown: Readonly<Record<string, string | null>>;
  /** Only `RL.WHO` has these: JSON for programs. */
  readonly more: Readonly<Record<string, unknown>>;
}

export interface Mode<S extends ReplicaStatus = ReplicaStatus> {
  readonly name: string;
  readonly summary: string;
  readonly options: readonly OptionSpec[];
  readonly presets: readonly ModePreset[];
  readonly losses?: LossTable;
  readonly accepted: Accepted;
  /**
   * True if a replica carries out requests in the order in which it gets them. If it does not, its host gives it a
   * request only when the earlier ones of the same connection and key have ended.
   */
  readonly keepsOrder: boolean;
  /** True if the keys can be divided into shards, each with replicas of its own. */
  readonly hasShards: boolean;
  /** The part of a cluster that has one leader. Null: no node follows another. */
  readonly leaderPer: 'shard' | 'region' | null;
  /** The roles that a replica can have, each with its meaning. A selector such as `@leader` names them. */
  readonly roles: Readonly<Record<string, string>>;
  /**
   * The roles in which replicas answer reads, each with its phrase in reports, as in "3 reads at the leader". Empty:
   * all replicas are alike. The first role is that of the leader. The last one is also for replicas that have none of
   * the others.
   */
  readonly readRoles: Readonly<Record<string, string>>;
  readonly fields: ModeFields;
  /** Why the options do not fit together, in a sentence; null if they do. Each of them is valid by itself. */
  findOptionsMistake(options: ModeOptions, members: readonly NodeId[], regions?: NodeRegions): string | null;
  /** Sentences about options that are valid, but that do less than users expect with so many nodes. */
  listWarnings?(options: Readonly<Record<string, string | null>>, nodes: number): readonly string[];
  /** Without it, recorded messages have no text and belong to no operation. */
  readonly notes?: MessageNotes;
  /** The number of nodes that keep each key. */
  replicasOfKey(options: ModeOptions, members: readonly NodeId[]): number;
  /** Whether a key can have several values at the same time. */
  hasSiblings(options: ModeOptions): boolean;
  /** A status of null means that the node runs no replica of the shard. */
  factsOf(status: S | null): ReplicaFacts;
  /** The status of a replica that has ended for `reason`. `last` is its last status. */
  stoppedStatus(last: S, reason: string): S;
  observe(cluster: ObservedCluster): Observer<S>;
  /**
   * The replica with which the others are compared. The supervisor probes it first: probed later, it could have newer
   * writes, and the others would seem to lag. Null: there is none.
   */
  chooseReference(answered: readonly { readonly id: NodeId; readonly status: S }[]): NodeId | null;
}

/** A mode with its protocol, as nodes and the simulator need it. */
export interface RunnableMode<S extends ReplicaStatus = ReplicaStatus> extends Mode<S> {
  create(boot: Boot): Replica<S>;
}

/** The part of a mode that supervisors and commands need. A real engine has only this, as it replicates by itself. */
export type ModeDescriptor<S extends ReplicaStatus = ReplicaStatus> = Omit<
  Mode<S>,
  'notes' | 'factsOf' | 'stoppedStatus'
>;
