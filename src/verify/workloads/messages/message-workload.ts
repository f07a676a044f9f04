import type { Operation } from '../../history/operation.ts';
import type { Value } from '../../history/value.ts';
import type { Generator, MessageCall, Planned, WorkloadSetup } from '../workload.ts';

/** As in Maelstrom: a write has this long to spread, and nodes that still differ then have not converged. */
export const quietMs = 10_000;

/** Many programs return 0 for a missing key. No client writes 0, so that the verdict can name that mistake. */
export const firstValue = 1;

export interface MessageSetup extends Omit<WorkloadSetup, 'prefix'> {
  /** Keys are numbers from this one on. No other load uses them. */
  readonly firstKey: number;
  readonly nodes: number;
  /** Gives the values for `write` and `cas`. Without it, each client has its own sequence. */
  readonly nextValue?: () => number;
}

export interface PlannedMessage extends Planned {
  readonly call: MessageCall;
}

/** A workload in Maelstrom's messages, for nodes that run the user's program. Clients get their nodes round-robin. */
export interface MessageWorkload {
  readonly name: string;
  readonly summary: string;
  /** The type of the keys, for checkers. Null: the requests store nothing. */
  readonly model: 'register' | 'cas-register' | 'counter' | 'set' | 'list' | null;
  /** The consistency properties that `check` judges, such as `linearizable`. */
  readonly claims: readonly string[];
  /** The default share of reads. */
  readonly reads: number;
  /** Nodes keep one set or counter, and no keys. So a second load would meet the data of the first. */
  readonly hasOneObject?: true;
  /** Each node gets a `topology` before the first operation. */
  readonly needsTopology?: true;
  /** Nodes must agree in the end, so the final reads wait for that. */
  readonly converges: boolean;
  create(setup: MessageSetup): Generator;
  /** The final read of one of the generator's keys. */
  planFinalRead(key: string): PlannedMessage;
  /** False if this value, on which all nodes agree, must still change. */
  mayBeFinal?(value: Value, operations: readonly Operation[]): boolean;
}

/** A history calls the key 3 `k3`, because a sentence such as "3 was 4" is hard to read. */
export function nameKey(key: number): string {
  return `k${key}`;
}

export function numberKey(name: string): number {
  return Number(name.slice(1));
}

/** A request whose reply only has to report success. The history then records `value`. */
export function planChange(body: MessageCall['body'], value: Value, node?: number): MessageCall {
  return { kind: 'message', body, node, expected: '', take: () => value };
}

export function isWholeNumber(value: unknown): value is number {
  return Number.isSafeInteger(value);
}

export function isNumberList(value: unknown): value is readonly number[] {
  return Array.isArray(value) && value.every(isWholeNumber);
}
