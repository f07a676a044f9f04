import type { Finding, OutOfTime } from '../checkers/checker.ts';
import type { Subject } from '../checkers/subject.ts';
import type { Operation } from '../history/operation.ts';

/** A time during which a fault was in force, on the clock of the history. */
export interface FaultTime {
  /** The command that began it. */
  readonly line: string;
  readonly fromMs: number;
  readonly toMs: number;
}

/** The facts about a run that demands are judged by. */
export interface ChallengeRun {
  readonly nodes: readonly string[];
  /** All operations, in order of invocation. */
  readonly operations: readonly Operation[];
  /** Those of the workload, during the time limit of the run. */
  readonly timed: readonly Operation[];
  /** Those of the scenarios. */
  readonly scripted: readonly Operation[];
  /** Those that tested the nodes after the end of all faults, without the final reads. */
  readonly afterHeal: readonly Operation[];
  /** The history in the form that the checkers take. Null if the requests store nothing, as in `unique-ids`. */
  readonly subject: Subject | null;
  readonly faults: readonly FaultTime[];
  /** The faults of the scenarios, during which no progress is demanded. */
  readonly scriptedFaults: readonly FaultTime[];
  /** The messages that nodes sent to nodes and services; null: not known. */
  readonly messages: number | null;
  /** The number of messages that nodes sent to services, such as lin-kv. */
  readonly serviceRequests: number;
  /** The operation has succeeded, or the node has refused it for certain. */
  wasAnswered(operation: Operation): boolean;
  /** The operation has succeeded, or it is a `cas` that found another value. */
  wasServed(operation: Operation): boolean;
  /** The program has replied with an error, definite or not. */
  hasErrorReply(operation: Operation): boolean;
  hasTimedOut(operation: Operation): boolean;
  /** Why an operation was not served in time, as a clause: `n1 did not answer within 1s`. */
  describeError(operation: Operation): string;
}

/** One requirement that a user's program must meet to pass a challenge. */
export interface Demand {
  readonly name: string;
  /** The beginning of the sentence about a failure, such as `A read missed a write`. */
  readonly broken: string;
  /** Weaker demands that follow from this one, the weakest first. If one is broken too, the verdict names it. */
  readonly implied?: readonly Demand[];
  /** The numbers of the hints on the challenge's page that are about this demand. */
  readonly hints?: readonly number[];
  judge(run: ChallengeRun, outOfTime: OutOfTime): Finding;
}
