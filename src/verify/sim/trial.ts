/**
 * The contract between the simulator and a replication mode, called a trial. The simulator provides virtual time, the
 * network, disks and faults. The mode provides its replicas, its clients, an operator, and a judge that checks its
 * invariants. A cluster is "whole" when it has converged after the faults, and "at rest" when it then stays unchanged.
 */
import type { Rng } from '../../lib/rng.ts';
import type { RunnableMode } from '../../replication/mode.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ReplicaStatus } from '../../replication/protocol.ts';
import type { Outcome, Request } from '../../replication/requests/request.ts';
import type { Operator } from './operator.ts';
import type { SimOptions } from './options.ts';
import type { SimWords } from './words.ts';
import type { Watcher } from './watcher.ts';
import type { World } from './world.ts';

/** `S`: the status of the mode's replicas, so that its judge needs no cast. `O`: everything that a seed decides. */
export interface Trial<S extends ReplicaStatus = ReplicaStatus, O extends SimOptions = SimOptions> {
  readonly mode: RunnableMode<S>;
  /** Formats the mode's messages and replies. */
  readonly words: SimWords;
  /** A seed draws one of these. */
  readonly nodeCounts: readonly number[];
  /** `drawConditions` and `drawWorkload` draw what does not depend on the mode. */
  drawOptions(rng: Rng, nodes: readonly NodeId[]): O;
  /** One line for each choice that other modes do not have. */
  describeOptions(options: O): readonly string[];
  /** Goes into the hash of a run: it differs if the contents of two replicas differ. Null: the node has no replica. */
  fingerprint(status: S | null): string;
  /** The name of a coverage counter for this reply, or null. Each event of a replica is counted without this. */
  markOf(outcome: Outcome): string | null;
  /** Called once for each run, before the nodes start. */
  enter(world: World<S>, options: O): TrialRun<S>;
}

/** A mode's part in one run. */
export interface TrialRun<S extends ReplicaStatus = ReplicaStatus> {
  readonly judge: TrialJudge<S>;
  readonly operator: Operator;
  /** `rng` is the client's own: the simulator draws its pauses and delays from it as well. */
  createClient(name: string, rng: Rng): TrialClient;
  /** The virtual time in which the cluster must become whole after the heal, if the mode needs more than usual. */
  readonly settleWithinMs?: number;
  /** Called once the cluster is whole. Checks that it recovers while a fault lasts; false if this run has no such fault. */
  outlastFault?(): boolean;
}

/**
 * Watches a run and throws `InvariantError`, by `must(…)`, when the mode breaks a rule. It judges each turn before any
 * effect of the turn leaves the node.
 */
export interface TrialJudge<S extends ReplicaStatus = ReplicaStatus> extends Watcher<S> {
  /** After the heal: why the cluster is not whole yet; null if it is. */
  unrest(): string | null;
  /** A count of changes, such as writes to disks. The cluster is at rest only while it stays the same. */
  restMark(): number;
  /** Called at the end, when the cluster is whole and at rest. Checks the rules about the whole run. */
  conclude(): void;
  /** Harm that the run has shown and that its settings allow, such as `lost writes`. */
  readonly anomalies?: ReadonlySet<string>;
  /** Coverage marks for situations that no single trace shows, with their counts. */
  readonly marks?: Readonly<Record<string, number>>;
}

export interface TrialClient {
  /** Decides what the client does next. */
  next(): TrialOperation;
}

/** One operation of a client, which may take several requests. */
export interface TrialOperation {
  /** The request to send now, and its receiver. It is called again for each retry. */
  ask(): { readonly to: NodeId; readonly request: Request };
  /** Null: no reply came. Returns whether the client may send the operation again. */
  learn(reply: Outcome | null): boolean;
}
