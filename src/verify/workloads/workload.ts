/**
 * The contract of a workload: the operations that the clients of a load generate from a seed. Each operation has two
 * forms. For example, the history records `{ f: 'add', key: 's0', value: 7 }`, and the node gets the call `put s0/7 1`.
 */
import type { Operation } from '../history/operation.ts';
import type { Siblings, Value, FinalPage } from '../history/value.ts';
import type { Rng } from '../../lib/rng.ts';

/** A request to a node, or a series of requests. */
export type Call =
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'put'; readonly key: string; readonly value: string }
  | { readonly kind: 'incr'; readonly key: string; readonly by: number }
  /**
   * Reads the list, and writes the longer one with compare-and-set until that succeeds, because nodes have no lists.
   */
  | { readonly kind: 'append'; readonly key: string; readonly element: string }
  /** Reads every key with this prefix, at one position. */
  | { readonly kind: 'scan'; readonly prefix: string; readonly limit: number }
  | MessageCall;

/** One request to a node that runs the user's program, in the messages of Maelstrom. */
export interface MessageCall {
  readonly kind: 'message';
  readonly body: { readonly type: string; readonly [field: string]: unknown };
  /** The index of the node that gets it; absent: the client's own. */
  readonly node?: number | undefined;
  /** Replaces the load's time limit for each operation. */
  readonly withinMs?: number;
  /** Converts a reply into the value for the history. Undefined: the reply is malformed. */
  take(this: void, reply: Readonly<Record<string, unknown>>): Value | undefined;
  /** The rule that a malformed reply breaks, as a clause. */
  readonly expected: string;
  /** The error "no such key" is the value nil. */
  readonly mayMissKey?: true;
}

/** The next operation of a client: as its history records it, and as a request to nodes. */
export interface Planned {
  /** The name of the operation, as in Jepsen's histories. */
  readonly f: 'read' | 'write' | 'incr' | 'add' | 'append' | 'cas' | 'txn' | 'echo' | 'generate';
  /** Null: the operation has several keys, or the nodes have only one object. */
  readonly key: string | null;
  /** As invoked; null for reads. */
  readonly value: Value;
  readonly call: Call;
  /** Gets the output of the operation if that is acknowledged. The read of an edit returns its write, which the client sends at once. */
  onAcknowledged?(this: void, output: Value): Planned | null;
}

/** An operation on nodes that the calls of a workload are made of. */
export type NeededOp = 'get' | 'scan' | 'put' | 'incr' | 'cas';

/** The result of a read: the value of a key, several values at once, or the keys that `scan` found. */
export type Answer = string | null | Siblings | readonly string[];

export interface WorkloadSetup {
  /** Every key begins with this and a slash. No other load uses it, so the keys are known to be empty at first. */
  readonly prefix: string;
  /** The number of keys at a time. */
  readonly keys: number;
  readonly clients: number;
  /** In an open loop, the clients form this many groups, such as regions. A client's group is its number modulo this. */
  readonly groups?: number;
  /** Share of reads, from 0 to 1. */
  readonly reads: number;
  readonly rng: Rng;
}

/**
 * The operations of a client depend on the seed and its number. Only the moment when a key is full depends on all
 * clients.
 */
export interface Generator {
  next(client: number): Planned;
  /** Every key that was written or read, as histories name them. */
  keys(): readonly string[];
}

/** Each workload has its own file, and an entry in `workloads.ts`. */
export interface Workload {
  readonly name: string;
  readonly summary: string;
  /** Clusters without one of these operations cannot run the workload. */
  readonly needs: readonly NeededOp[];
  /** The type of the keys, for checkers. */
  readonly model: 'register' | 'counter' | 'set' | 'list';
  /**
   * A load is checked for every consistency property (claim) of its model except these: nothing that its clients do
   * could violate them, or their checkers take too long for thousands of operations.
   */
  readonly excluded: readonly string[];
  /** The default share of reads. */
  readonly reads: number;
  /** Its clients are in every region, and an operation that is due goes to any client that is idle. */
  readonly isOpenLoop?: true;
  create(setup: WorkloadSetup): Generator;
  /** Converts the result of a read into the value for the history, such as the text `1 2` into the list [1, 2]. */
  shown(answer: Answer): Value;
  /** The final value of one key for the history. `page` has all keys and values of the load at one node. */
  inPage(key: string, page: FinalPage): Value;
  /** For a workload whose final reads show the loss of each single write. Without it, the checker `lost-writes` counts. */
  findLosses?(this: void, operations: readonly Operation[]): LostOperations;
}

/** The acknowledged writes that the final reads do not show. */
export interface LostOperations {
  readonly writes: readonly Operation[];
  /** Those that changed a value which their client had read. Null: not known. */
  readonly edits: readonly Operation[] | null;
  /** Whether reads of this key count as fresh or stale. A read that misses a lost write would count the loss again. */
  isFreshnessJudged(this: void, key: string | null): boolean;
}
