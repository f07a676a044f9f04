/**
 * A random load meets some mistakes only by chance, so scenarios create their cases before the load begins. For
 * example, one writes a key, restarts the node and reads the key. If the read misses the write, the run ends with these
 * two operations, and with the hint that says to persist each write.
 */
import type { Operation } from '../history/operation.ts';
import type { PlannedMessage } from '../workloads/messages/message-workload.ts';

/** What the failure of one check in a scenario means. */
export interface Symptom {
  /** The name of the demand that is broken. */
  readonly promise: string;
  /** The beginning of the verdict's sentence, such as `A crash lost a value`. */
  readonly broken: string;
  /** By the name of a challenge: the numbers of the hints on its page that are about this case. */
  readonly hints: Readonly<Record<string, readonly number[]>>;
}

/** The clients and the faults of a run, for a scenario. A promise rejects once the run has ended. */
export interface ScenarioHost {
  readonly nodes: readonly string[];
  /** The index of a node other than the first, which the seed chooses. */
  readonly follower: number;
  /** A key that nobody has written. The final reads include it. */
  createKey(): string;
  /** A value above all earlier ones. */
  nextValue(): number;
  /** In all methods, `client` must be below the challenge's `clients`. */
  request(client: number, planned: PlannedMessage): Promise<Operation>;
  /**
   * Repeats the write, each time with the next value, until a node acknowledges it. It tries `nodes` in turn, or else
   * n0.
   */
  write(client: number, key: string, nodes?: readonly number[]): Promise<Operation>;
  /** Repeats the read until a node serves it. It tries `nodes` in turn. */
  read(client: number, key: string, nodes: readonly number[]): Promise<Operation>;
  /** Returns a function that ends the fault. Otherwise it ends with the scenario. */
  beginFault(command: string): Promise<() => Promise<void>>;
  /** The fault of this command is in force while `during` runs. */
  withFault<T>(command: string, during: () => Promise<T>): Promise<T>;
  /**
   * Fails the run if `read` shows nil, or a value that was acknowledged before `write` began. The verdict quotes both
   * operations, and those in `between`.
   */
  requireFresh(symptom: Symptom, write: Operation, read: Operation, between?: readonly Operation[]): void;
  /** Reads the key at all nodes, and fails the run if two of them differ. */
  requireSameValue(symptom: Symptom, key: string): Promise<void>;
  /**
   * Waits until all nodes agree. If they do not, fails the run with the symptom of the first key that differs.
   * It needs a workload that `converges`: with any other, it returns at once.
   */
  requireAgreement(symptoms: Readonly<Record<string, Symptom>>): Promise<void>;
  /** Ends the run. `why` continues the sentence of the symptom. */
  fail(symptom: Symptom, why: string, operations: readonly Operation[]): never;
  hasTimedOut(operation: Operation): boolean;
  sleep(ms: number): Promise<void>;
}

/** Requests and faults in a fixed order. */
export interface Scenario {
  readonly summary: string;
  run(host: ScenarioHost): Promise<void>;
}
