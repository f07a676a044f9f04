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

/**
 * The part of the simulator that a replication mode provides. `S`: the status of its replicas. `O`: everything that a
 * seed decides. Each mode has one, in the table `trials`.
 */
export interface Trial<S extends ReplicaStatus = ReplicaStatus, O extends SimOptions = SimOptions> {
  readonly mode: RunnableMode<S>;
  readonly words: SimWords;
  /** Short runs whose messages a reader can follow. The tests keep their text. */
  readonly scenarios: readonly TrialScenario[];
  /** A seed draws one of these. */
  readonly nodeCounts: readonly number[];
  /** `drawConditions` and `drawWorkload` draw what does not depend on the mode. */
  drawOptions(rng: Rng, nodes: readonly NodeId[]): O;
  /** One line for each choice that other modes do not have. */
  describeOptions(options: O): readonly string[];
  /** Goes into the hash of a run: it differs if the contents of two replicas differ. Null: the node has no replica. */
  fingerprint(status: S | null): string;
  /** The coverage mark that an answer sets, or null. Each trace sets a mark without this. */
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
  /** The cluster is at rest only while this stays the same. */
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
  /** The request to send now, and its receiver. */
  ask(): { readonly to: NodeId; readonly request: Request };
  /** Null: no answer came. Returns whether the client may send the operation again. */
  learn(answer: Outcome | null): boolean;
}

export interface TrialScenario {
  /** The name of the file with its text. */
  readonly name: string;
  /** Runs the scenario, and returns its messages as text. Throws `InvariantError` when a rule is broken. */
  tell(): string;
}
