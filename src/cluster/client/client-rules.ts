/**
 * The contract through which a replication mode tells general client code how to behave, so that this code never tests a
 * mode's name. For example, a write asks `rules.leader`: the single-leader mode supplies a search for the leader, and in the
 * leaderless mode the field is null, so any node takes the write. The implementations are in `modes/`.
 */
import type { Snapshot, NodeView } from '../../model/snapshot.ts';
import type { ClusterSpec } from '../../model/spec.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ModeOptions } from '../../replication/protocol.ts';
import type { RefusedCode, WriteOp } from '../../replication/requests/request.ts';
import type { ErrorCode } from '../control/errors/error-table.ts';
import type { ReplabError } from '../control/errors/errors.ts';
import type { ClusterKind } from '../servers/kind.ts';
import type { ClusterConnection } from './cluster-connection.ts';
import type { ClientTarget } from './cluster-view.ts';
import type { ConditionDefinition } from './condition.ts';
import type { DiffNodes } from './diff-cluster.ts';
import type { Answered } from './key-value.ts';
import type { Guarantee } from './session/guarantees.ts';
import type { PointRules } from './servers/point-rules.ts';
import type { EngineAccess } from './engine-access.ts';
import type { LoadRules } from './load-rules.ts';
import type { FoundConflicts, ConflictSearch } from './listed-conflict.ts';
import type { Entry } from '../../replication/log/entry.ts';
import type { LostReport } from '../../model/lost-report.ts';
import type { Advice } from '../../lib/advice.ts';
import type { ClientEndpoint } from '../../model/link-endpoint.ts';
import type { ErrorFacts, CauseFact, OnlyFacts, RequestFact } from '../control/errors/facts.ts';
import type { ReadStoredData } from './read-dataset.ts';

/** One mode on one engine, as a client needs it. */
export interface ClientKind extends ClusterKind {
  readonly rules: ClientRules;
  readonly access: EngineAccess;
}

/** The rules for clients that depend on the mode. */
export interface ClientRules {
  /** All nodes keep the same log of writes. Only then do positions say what a session has seen, and which writes are lost. */
  readonly hasCommonLog: boolean;
  /** Responses name no position, because each node counts in a log of its own. */
  readonly lacksPositions?: true;
  /** For modes whose nodes do not catch up by themselves: true if `repair` ends the difference between them. */
  needsRepair?(snapshot: Snapshot): boolean;
  /**
   * For modes in which one node takes the writes of a shard and the others follow it. Null: clients may use any node.
   */
  readonly leader: LeaderRules | null;
  /** For a real engine whose nodes share one log: converts its offsets, such as LSNs, to replab's positions. */
  readonly points?: PointRules;
  /** For modes in which each region has one node that takes writes. */
  readonly regional?: RegionalRules;
  /** The conditions of `wait` that have another meaning in this mode. */
  readonly conditions?: Readonly<Record<string, Omit<ConditionDefinition, 'summary'>>>;
  /** For modes in which nodes discard writes that other nodes lack. */
  readonly losses: LossRules | null;
  /** The condition of `wait` that is true once nodes that were down or cut off take part again. */
  readonly back: 'caught-up' | 'suspects' | 'running';
  /** For modes with a ring. `homes` is the key's preference list. `partition` is null if all nodes keep all keys. */
  locateKey?(
    snapshot: Snapshot,
    key: string,
  ): { partition: number | null; homes: readonly NodeId[]; others: readonly NodeId[] };
  /** A node answers requests although too few replicas take part, and does not say how many have answered a read. */
  readonly answersBelowQuorum?: true;
  /** Nodes may treat the requests of one user specially, so the clients of a load always give their names. */
  readonly namesUsers?: true;
  /** `cas` cannot create a key. */
  readonly casNeedsKey?: true;
  /** Versions are revisions, as in CouchDB. The last one of a list is the winner. */
  readonly keepsRevisions?: true;
  /** For nodes that keep a log: the named node, or else the best one to read. The snapshot shows one shard. */
  chooseLog?(snapshot: Snapshot, named: NodeId | null): NodeView;
  /** The commands of an operator that `chaos` mixes with its faults. */
  readonly chaosCommands: readonly string[];
  /** These three import the code for `diff`, for reading all data, and for loads, which most commands do not need. */
  loadDiff(): Promise<DiffNodes>;
  loadDataReader(): Promise<ReadStoredData>;
  importLoadRules?(): Promise<LoadRules>;
  /** The reason why a cluster with these options cannot give this guarantee to a session, as a clause; null: it can. */
  whyNotKept(guarantee: Guarantee, options: ModeOptions): string | null;
  /** True if the cluster acknowledged the write, but the response shows that a concurrent value has won. */
  isOverruled(spec: ClusterSpec, op: WriteOp, answered: Answered): boolean;
  /** The write that each of these nodes shows for a key. Empty unless timestamps explain which write stays. */
  readTimestamps?(
    snapshot: Snapshot,
    cluster: ClusterConnection,
    nodes: readonly NodeView[],
    key: string,
  ): Promise<readonly StampedValue[]>;
  /** For modes with siblings: true if a deletion left values that its client has not seen. */
  leavesValues?(op: WriteOp, answered: Answered): boolean;
}

export interface LeaderSearch {
  readonly shard: number;
  readonly endpoint: ClientEndpoint;
  readonly withinMs: number;
}

export interface LeaderRules {
  /** Looks for the node that takes the writes if no snapshot shows it. Null: there is none. */
  find(cluster: ClusterConnection, search: LeaderSearch): Promise<ClientTarget | null>;
  /** The error if no node takes the writes. */
  missing<Given>(facts: OnlyFacts<Given, RequestFact>): ReplabError;
  /** For these reasons a node refuses writes that another node may take. */
  readonly refusals: readonly RefusedCode[];
  /** A failover. Clients get `errors` during it, and retry while it `isPossible` without an operator, showing `progress`. */
  readonly succession: {
    readonly errors: readonly ErrorCode[];
    readonly progress: string;
    isPossible(snapshot: Snapshot): boolean;
  };
  /** A warning if the leader has newer data than a read has returned; else null. */
  ahead(answered: Answered, snapshot: Snapshot): string | null;
}

interface RegionalRules {
  /** For these reasons a node refuses writes that another node may take. */
  readonly refusals: readonly RefusedCode[];
  /** The cause of an error, for its message; null leaves that to the general rules. */
  explain(snapshot: Snapshot, error: ReplabError): ErrorFacts<CauseFact | 'writer'> | null;
  /** A warning if this region, or the region of this node, has no leader; else null. */
  describeOutage(snapshot: Snapshot, regionOrNode: string): string | null;
  /** The unit of the field `behind` of a node. */
  nameBehindUnit(snapshot: Snapshot): string;
  readConflicts(snapshot: Snapshot, search: ConflictSearch): Promise<FoundConflicts>;
  /** The nodes of each region. */
  listGroups(spec: ClusterSpec): readonly (readonly NodeId[])[];
  /** The nodes of the key's home region, which alone takes its writes. Empty if all regions do. */
  findHomeNodes(snapshot: Snapshot, key: string): readonly NodeId[];
  /** True if data flow directly from one node to the other. */
  sendsTo(snapshot: Snapshot, from: NodeId, to: NodeId): boolean;
  /** True if `node` notices a silence of `from`. */
  expectsMessages(snapshot: Snapshot, node: NodeId, from: NodeId): boolean;
}

export interface StampedValue {
  readonly node: NodeId;
  /** Null for a deletion. */
  readonly value: string | null;
  /** In ms. */
  readonly timestamp: number;
}

export interface LossSearch {
  progress(line: string): void;
  /** The text for a lost entry that names no keys. */
  describeBody(entry: Entry): string;
}

export interface LossRules {
  /** Finds all lost writes, with their values. */
  find(cluster: ClusterConnection, search: LossSearch): Promise<LostReport>;
  /** Finds the losses since `before`, the snapshot from when a command began. */
  since(cluster: ClusterConnection, before: Snapshot): Promise<Losses>;
  /** The command line that lists lost writes with their values. */
  list(cluster: string): Advice;
}

export interface Losses {
  /** All losses since `up`, as `--json` shows them. Null: nodes of this mode discard nothing. */
  readonly lost: object | null;
  /** The losses that the command caused or brought to light; empty when nothing changed. */
  readonly lines: readonly string[];
  readonly next: readonly Advice[];
}
