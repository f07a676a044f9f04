/**
 * The contract between the supervisor, which knows no replication mode, and the mode's *operator*: the code that does what a
 * human operator would do. For example, the supervisor hands `replab failover` to `promote`, and the operator of the
 * single-leader mode chooses a follower and promotes it. The operators are in `modes/`.
 *
 * "Kept" data are those from before `down --keep`. The baseline is the saved data to which `reset` returns.
 */
import type { NodeId } from '../../replication/node-id.ts';
import type { Methods, MovedKeys } from '../control/message.ts';
import type { MethodCall } from '../control/server.ts';
import type { Round } from './status/sampler.ts';
import type { ServerControl, ServerNode } from '../servers/server.ts';
import type { RunningCluster } from './cluster.ts';
import type { NextDisk } from './nodes/node-disk.ts';
import type { FailoverDrop } from '../../model/dropped-rows.ts';

export interface ClusterOperator {
  /**
   * Makes the replicas of a new cluster serve. With `kept` data, it does so only in shards that have never served.
   * `isRestored`: the nodes have the data of the baseline.
   */
  setUp(kept: boolean, isRestored?: boolean): Promise<readonly Led[]>;
  /** The node of the baseline whose disk this node gets at a reset. Null: its own, if it has one there. */
  chooseSavedDisk?(node: NodeId, saved: readonly NodeId[]): NodeId | null;
  /** For modes in which the nodes of the cluster decide which data each one has. No process has these disks open yet. */
  fitSavedDisks?(nexts: readonly NextDisk[], saved: readonly NodeId[]): void;
  /**
   * For a reset of servers that start slowly: returns a function that removes all data while they keep running. Null if
   * the result would now differ from that of new disks.
   */
  planEmptying?(): Promise<(() => Promise<void>) | null>;
  /** Completes operations that a dead supervisor has left unfinished. Called while a cluster with kept data starts. */
  finishEarlier?(round: Round): Promise<void>;
  promote(
    what: Methods['promote']['params'],
    call?: Pick<MethodCall<'promote'>, 'item' | 'signal'>,
  ): Promise<Methods['promote']['result']>;
  /** Changes settings of the running cluster. With `expected`, only if the settings have these values now. */
  set(settings: SettingTexts, expected?: SettingTexts): Promise<Methods['set']['result']>;
  /** For modes whose replicas do not catch up by themselves. */
  repair?(nodes: readonly NodeId[], call: ChangeCall): Promise<Methods['repair']['result']>;
  /** For Redis with Sentinels: finds those that do not name the present leader. */
  askSentinels?(): Promise<Methods['sentinels']['result']>;
  /** For modes whose followers halt at an entry that they cannot apply. */
  skip?(node: NodeId): Promise<Methods['skip']['result']>;
  /** For real engines: the role in which the server of a node starts. Throws if it must not start now. */
  planStart?(node: NodeId, control: ServerControl): Pick<ServerNode, 'source' | 'leads'>;
  /** Throws if the node could not start again with its saved disk of this name. */
  refuseOtherDisk?(node: NodeId, name: string): void;
  /** Called while a node is down, after it has got a saved disk. */
  afterRestore?(): Promise<void>;
  /**
   * For real engines: saves the commits that failovers have dropped, and returns those that it could not write to disk.
   * `rejoining`: a node that is about to give up its log.
   */
  settleDrops?(rejoining?: NodeId): Promise<readonly FailoverDrop[]>;
  readonly members: MemberOperator;
}

/** The part of `node add` and `node rm` that depends on the mode. */
export interface MemberOperator {
  /** The node from which a new node gets its data. Throws if there is none now. */
  findSource(): Promise<NodeId>;
  /** For engines whose servers must know a new node before it starts. */
  admit?(node: NodeId): Promise<void>;
  /** For engines whose servers need time to learn of a change of the nodes. It gives up without an error. */
  settle?(call: Pick<ChangeCall, 'item'>): Promise<void>;
  /** For modes in which a new node takes over some keys. Throws if it cannot get them now. */
  awaitKeys?(node: NodeId, call: ChangeCall): Promise<MovedKeys>;
  /** Returns when the replicas no longer count on this node. Throws if they cannot do without it. */
  release(node: NodeId, removal: Removal): Promise<Released>;
}

export interface ChangeCall extends Pick<MethodCall<'node-rm'>, 'item' | 'signal'> {
  /** Throws if the command has ended or the cluster goes down. */
  refuseIfEnded(): void;
}

export interface Removal extends ChangeCall {
  /** The user gives up writes that only the node has, if it is down. On a real engine, the user accepts an outage. */
  readonly isForced: boolean;
  /** Tells all replicas that the node shall leave. */
  announce(): void;
}

export interface Released {
  readonly handedOver: readonly Led[];
  readonly moved?: MovedKeys;
  /** The options for a later `reset`: those of `up`, as far as they fit the remaining nodes. */
  readonly options: SettingTexts;
}

/** A shard and its new leader. */
export type Led = Pick<Methods['promote']['result'], 'shard' | 'node' | 'epoch'>;

export type SettingTexts = Readonly<Record<string, string>>;

export type OperatorDependencies = Pick<
  RunningCluster,
  'spec' | 'kind' | 'nodes' | 'roster' | 'sampler' | 'observer' | 'record' | 'events' | 'faults'
>;
