/**
 * The requests of clients and their outcomes, the same for all modes and engines. An outcome is `ok`, `refused` (the
 * operation certainly did not happen) or `unknown` (it may have). For example, a put that times out while it waits for
 * followers is `unknown`, with the code `not-replicated`. The *host* is the process that runs a replica.
 */
import type { ValueEdit } from './edit.ts';
import type { NodeId } from '../node-id.ts';
import { zeroPosition, type Epoch, type Position } from '../log/position.ts';
import { shortenRevision, type Revision } from '../causality/revisions.ts';
import { dotOfPosition, labelDot } from '../causality/version-vector.ts';
import type { SqlReadOp, SqlResult, SqlWriteOp, TablesResult } from '../sql/tables.ts';

/** Chosen by the host, and unique within a boot. */
export type RequestId = number;

export type ReadOp =
  | SqlReadOp
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'mget'; readonly keys: readonly string[] }
  | { readonly kind: 'exists'; readonly keys: readonly string[] }
  | { readonly kind: 'size' }
  /** One page of keys in order, after the key `after`: at most `limit` keys and 1 MiB, all read at one position. */
  | { readonly kind: 'scan'; readonly after: string | null; readonly limit: number }
  /** The versions of a key at each of its replicas. */
  | { readonly kind: 'versions'; readonly key: string }
  /** The oldest hints that the node holds for others. */
  | { readonly kind: 'hints' }
  /** Like `scan`, but returns the rows in the form in which the mode stores them, so that nodes can be compared. */
  | { readonly kind: 'scan-versions'; readonly after: string | null; readonly limit: number };

/** The reads that a node can answer from its key-value table alone. */
export type StateReadOp = Exclude<
  ReadOp,
  SqlReadOp | { readonly kind: 'versions' | 'scan-versions' | 'hints' }
>;

export type WriteOp = KeyWriteOp | SqlWriteOp;

export type KeyWriteOp =
  | { readonly kind: 'put'; readonly key: string; readonly value: string }
  | { readonly kind: 'del'; readonly keys: readonly string[] }
  /** `by`: a signed decimal 64-bit integer. A missing key counts as 0. */
  | { readonly kind: 'incr'; readonly key: string; readonly by: string }
  | { readonly kind: 'edit'; readonly key: string; readonly edit: ValueEdit }
  /** Null means that the key is absent, for `expected` and for `value`. */
  | {
      readonly kind: 'cas';
      readonly key: string;
      readonly expected: string | null;
      readonly value: string | null;
    };

/**
 * Answers once `count` replicas have `at`, including the leader, or after `timeoutMs` with the number that have it by
 * then.
 */
export interface CopiesOp {
  readonly kind: 'copies';
  readonly at: Position;
  readonly count: number;
  readonly timeoutMs: number;
}

export type Op = ReadOp | WriteOp | CopiesOp;

export interface Request {
  readonly op: Op;
  /** The idempotency key of a write. With it, a write whose outcome is unknown can be repeated safely. */
  readonly client?: string;
  readonly seq?: number;
  /** The highest epoch that this client has seen. It fences a leader of a lower epoch. */
  readonly epochSeen?: Epoch;
  /**
   * Only a log that contains these positions may serve the request. A read then shows these writes, and a write
   * follows them in the log.
   */
  readonly after?: readonly Position[];
  /** How long a read waits until the log contains the positions of `after`; without it, the read does not wait. */
  readonly waitMs?: number;
  /**
   * How many replicas must take part: a word such as `quorum`, or a number. Without it, the setting of the mode counts.
   */
  readonly level?: string;
  /** The node answers a read from its own state, whatever the cluster's read level is. */
  readonly local?: true;
  /** Read exactly these replicas. */
  readonly replicas?: readonly NodeId[];
  /** The versions of the key that the client has read, as named in an answer. A write replaces them. */
  readonly context?: string;
}

/**
 * One version of a key: the position of the write that made it, and its value, which is null if the write deleted the
 * key.
 */
export interface Version {
  readonly at: Position;
  readonly value: string | null;
  /** On a server that keeps revisions, this names the version, and `at` is the zero position. */
  readonly revision?: Pick<Revision, 'id' | 'replaces'>;
}

export function toVersion({ value, ...revision }: Revision): Version {
  return { at: zeroPosition, value, revision };
}

export function nameVersion({ at, revision }: Version): string {
  return revision === undefined ? labelDot(dotOfPosition(at)) : shortenRevision(revision.id);
}

/** Writes of one key that a node keeps for a replica (`home`) that has missed them. */
export interface HeldHint {
  readonly home: NodeId;
  readonly key: string;
  /** Empty for a deletion. */
  readonly values: readonly string[];
  /** The time since the newest of the writes. */
  readonly ageMs: number;
}

/** A fallback node, which took part in an operation in place of a natural replica of the key (`home`). */
export interface StandIn {
  readonly node: NodeId;
  readonly home: NodeId;
}

export type Result =
  | SqlResult
  | TablesResult
  | { readonly kind: 'value'; readonly value: string | null }
  | { readonly kind: 'values'; readonly values: readonly (string | null)[] }
  | { readonly kind: 'count'; readonly count: number }
  /** Decimal text, because a JavaScript number cannot hold every 64-bit integer. */
  | { readonly kind: 'integer'; readonly value: string }
  | { readonly kind: 'written' }
  | { readonly kind: 'cas'; readonly swapped: boolean; readonly value: string | null }
  /**
   * Values that were written without knowledge of each other, the oldest first. A client that knows one value for each
   * key sees the last one. The list is empty if the key does not exist. It is also the result of a put, with the values
   * that the key has then.
   */
  | { readonly kind: 'siblings'; readonly values: readonly string[] }
  /** For each replica that should have the key, the versions that it has; null if it did not answer. */
  | {
      readonly kind: 'replicas';
      readonly replicas: readonly { readonly node: NodeId; readonly versions: readonly Version[] | null }[];
    }
  /** Keys, including deleted ones, with everything that the mode stores for them, as text. */
  | {
      readonly kind: 'version-page';
      readonly rows: readonly (readonly [key: string, text: string])[];
      readonly more: boolean;
      /** On the first page: for each partition in which tombstones were collected, their joined clocks as JSON. */
      readonly floors?: Readonly<Record<number, string>>;
    }
  | { readonly kind: 'hints'; readonly hints: readonly HeldHint[] }
  | { readonly kind: 'page'; readonly pairs: readonly (readonly [string, string])[]; readonly more: boolean };

/** A definite outcome: the operation did not happen and will not happen. */
export type RefusedCode =
  | 'not-leader'
  | 'no-leader'
  | 'fenced'
  | 'stale-leader'
  /** Too few nodes confirm that this one may answer. */
  | 'no-quorum'
  | 'rewinding'
  /** The node's disk is empty until it has copied the data. */
  | 'copying'
  | 'stopped'
  /** The node shuts down, and has not begun the request. */
  | 'node-stopping'
  | 'turn-failed'
  | 'not-an-integer'
  | 'overflow'
  | 'too-large'
  | 'unsupported'
  /** SQLite has refused a statement; the detail is its message. */
  | 'sql-error'
  /** SQLite would run the statement, but a node that shares its transactions among clients cannot. */
  | 'sql-not-allowed'
  /** The request has run for longer than the node allows. */
  | 'sql-time-limit'
  /** The log does not yet contain what the client has seen. */
  | 'behind'
  /** The log will never contain what the client has seen, because it is not part of this log's history. */
  | 'write-lost'
  /** From the host: the keys of one operation are in several shards. */
  | 'cross-shard'
  /** Fewer replicas can be reached than the operation needs. */
  | 'unavailable'
  /** The key has too many versions that no write has merged. */
  | 'too-many-siblings'
  /** The level or the replicas in the request do not fit the replicas of the key. */
  | 'bad-quorum'
  /** The write would conflict with one in another region. */
  | 'conflict'
  /** Not all regions have said that the write conflicts with none of theirs. */
  | 'not-confirmed'
  /** Another region takes the writes of the key. */
  | 'not-home'
  /** From a real engine: the value of the key is not a string. */
  | 'wrong-type'
  /** The edit does not fit the value of the key. */
  | 'bad-edit'
  /** The write would lose by the wall clock, and still remove edits or increments. */
  | 'clock-behind'
  /** From the host: its clients use all the connections, or all the memory, that it has for them. */
  | 'overloaded'
  /** The user's program has answered with a definite error. */
  | 'program-refused';

/** An indefinite outcome: the operation may have happened, or may still happen. */
export type UnknownCode =
  | 'not-replicated'
  | 'stepped-down'
  | 'recovered'
  | 'turn-failed'
  | 'node-stopping'
  /** From a real engine: a statement has failed after earlier ones had committed. */
  | 'partly-done'
  /** The user's program has answered with an indefinite error. */
  | 'program-unsure'
  /** The user's program has crashed, or has broken the protocol. */
  | 'program-mistake';

/**
 * The outcome of an operation. The node decides it; if no answer comes, the client treats it as `unknown`. `at` is the
 * position of the write, or the position at which a read was made. `copies` is the number of replicas, including the
 * leader, that have the write at the level that the acknowledgement rule counts. For reads, it is the number of
 * replicas that answered.
 */
export type Outcome =
  | {
      readonly type: 'ok';
      readonly at: Position;
      /** A database server places a write only between two indexes of its log: after `floor`, and at `at` or before. */
      readonly floor?: number | undefined;
      readonly copies: number;
      readonly result: Result;
      /** The replicas that `copies` counts, in modes that choose them for each key. */
      readonly holders?: readonly NodeId[];
      /** The fallback nodes that took part. `copies` does not count them. */
      readonly standIns?: readonly StandIn[];
      /** Names the versions that the answer shows; see `Request.context`. */
      readonly context?: string;
    }
  | {
      readonly type: 'refused';
      readonly code: RefusedCode;
      readonly leader?: NodeId | null;
      readonly detail?: string;
      /** From a real engine that rejects all writes until an operator acts: what to do, as sentences. */
      readonly advice?: string;
      /** For `unavailable`: the replicas that the node suspects, if that is the reason. */
      readonly suspects?: readonly NodeId[];
      /**
       * For `write-lost`. `token` is the position that the client has seen, and that this log lacks. `forkedAt` is the
       * last position of this log that the lost branch may contain as well. `perhaps`: the write itself may be earlier
       * than `token`, as on a real engine, so the log may still have it.
       */
      readonly lost?: { readonly token: Position; readonly forkedAt: Position; readonly perhaps?: true };
    }
  | {
      readonly type: 'unknown';
      readonly code: UnknownCode;
      readonly detail?: string;
      /** As in `refused`. */
      readonly advice?: string;
      readonly at?: Position;
      readonly copies?: number;
      /** The server has answered although too few replicas took part. `detail` has its message. */
      readonly isBelowQuorum?: true;
      /** The nodes that are known to have the write. */
      readonly holders?: readonly NodeId[];
      readonly standIns?: readonly StandIn[];
      /** As in `ok`: what the write left on the node that made it, and the context that names these versions. */
      readonly result?: Result;
      readonly context?: string;
    };

export function readsTables(op: Op): op is SqlReadOp {
  return op.kind === 'query' || op.kind === 'tables';
}

/** False for reads of tables, and for reads of versions, which only modes without a log keep for each key. */
export function readsState(op: ReadOp): op is StateReadOp {
  return !readsTables(op) && op.kind !== 'versions' && op.kind !== 'scan-versions' && op.kind !== 'hints';
}

export function isWrite(op: Op): op is WriteOp {
  return (
    op.kind === 'put' ||
    op.kind === 'del' ||
    op.kind === 'incr' ||
    op.kind === 'cas' ||
    op.kind === 'edit' ||
    op.kind === 'sql'
  );
}

/** Null for an operation on all keys. */
export function namedKeys(op: Op): readonly string[] | null {
  if ('keys' in op) return op.keys;
  return 'key' in op ? [op.key] : null;
}

/** The key of an operation. Null: the operation is not on a single key. */
export function keyOfOp(op: Op): string | null {
  if ('key' in op) return op.key;
  return 'keys' in op && op.keys.length === 1 ? op.keys[0]! : null;
}

export type Refusal = Extract<Outcome, { readonly type: 'refused' }>;

export function refusalOf(code: RefusedCode, detail?: string): Refusal {
  return { type: 'refused', code, ...(detail === undefined ? {} : { detail }) };
}

export function unsupported(detail: string): Refusal {
  return refusalOf('unsupported', detail);
}
