import type { Methods } from '../control/message.ts';
import type { MethodCall } from '../control/server.ts';
import { ReplabError } from '../control/errors.ts';
import type { EventLog } from './event-log.ts';
import type { FaultControl } from './fault-control.ts';
import type { ManagedNode } from './node.ts';
import type { RecordFile } from './record-file.ts';
import type { Round, Sampler } from './sampler.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ModeName } from '../../replication/modes.ts';
import { createLeadership } from './single-leader/leadership.ts';
import type { ClusterSpec } from '../../model/spec.ts';

/** The operations on a cluster that depend on its mode. */
export interface ClusterOperator {
  /** Makes the replicas of a new cluster serve. With `kept` data, it does so only in shards that have never served. */
  setUp(kept: boolean): Promise<readonly Led[]>;
  /** Completes operations that a dead supervisor has left unfinished. Called while a cluster with kept data starts. */
  finishEarlier(round: Round): Promise<void>;
  promote(
    what: Methods['promote']['params'],
    call?: Pick<MethodCall<'promote'>, 'item' | 'signal'>,
  ): Promise<Methods['promote']['result']>;
  set(settings: SettingTexts): Promise<Methods['set']['result']>;
  /** Null: the mode cannot change its nodes. */
  readonly members: MemberOperator | null;
}

/** The part of `node add` and `node rm` that depends on the mode. */
export interface MemberOperator {
  /** The node from which a new node gets its data. Throws if there is none now. */
  findSource(): Promise<NodeId>;
  /** Returns when the replicas no longer count on this node. Throws if they cannot do without it. */
  release(node: NodeId, removal: Removal): Promise<Released>;
}

export interface Removal extends Pick<MethodCall<'node-rm'>, 'item' | 'signal'> {
  /** Tells all replicas that the node shall leave. */
  announce(): void;
  /** Throws if the command has ended or the cluster goes down. */
  refuseIfEnded(): void;
}

export interface Released {
  readonly handedOver: readonly Led[];
  /** The options for a later `reset`: those of `up`, as far as they fit the remaining nodes. */
  readonly options: SettingTexts;
}

/** A shard and its new leader. */
export type Led = Pick<Methods['promote']['result'], 'shard' | 'node' | 'epoch'>;

export type SettingTexts = Readonly<Record<string, string>>;

export interface OperatorDependencies {
  readonly spec: ClusterSpec;
  readonly nodes: readonly ManagedNode[];
  readonly sampler: Sampler;
  readonly record: RecordFile;
  readonly events: EventLog;
  readonly faults: Pick<FaultControl, 'views'>;
}

/** Null: the replicas of the mode serve as soon as they run, and their settings do not change. */
const operators: Readonly<
  Record<ModeName, ((dependencies: OperatorDependencies) => ClusterOperator) | null>
> = {
  'single-leader': createLeadership,
  leaderless: null,
};

export function createOperator(dependencies: OperatorDependencies): ClusterOperator {
  const { name: cluster, mode } = dependencies.spec;
  const refuse = (detail: string): Promise<never> =>
    Promise.reject(new ReplabError('unsupported', { cluster, detail }));
  return (
    operators[mode as ModeName]?.(dependencies) ?? {
      setUp: () => Promise.resolve([]),
      members: null,
      finishEarlier: () => Promise.resolve(),
      promote: () => refuse(`The mode ${mode} has no leaders: there is nothing to promote`),
      set: () => refuse(`In the mode ${mode}, only \`up\` sets options`),
    }
  );
}
