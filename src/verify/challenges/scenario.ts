import type { Operation } from '../history/operation.ts';
import type { PlannedMessage } from '../workloads/messages/message-workload.ts';

/** The clients and the faults of a run, for a scenario. A promise rejects once the run has ended. */
export interface ScenarioHost {
  readonly nodes: readonly string[];
  /** The index of a node other than the first, which the seed chooses. */
  readonly follower: number;
  /** A key that nobody has written. The final reads include it. */
  createKey(): string;
  /** A value above all earlier ones. */
  nextValue(): number;
  request(client: number, planned: PlannedMessage): Promise<Operation>;
  /** Repeats the write, each time with the next value, until the first node acknowledges it. */
  write(client: number, key: string): Promise<Operation>;
  /** The fault of this command is in force while `during` runs. */
  withFault<T>(command: string, during: () => Promise<T>): Promise<T>;
  hasTimedOut(operation: Operation): boolean;
  sleep(ms: number): Promise<void>;
}

/** Requests and faults in a fixed order. They create a case that a random load would meet only by chance. */
export interface Scenario {
  readonly summary: string;
  run(host: ScenarioHost): Promise<void>;
}
