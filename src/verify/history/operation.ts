import type { Happening, ClusterSetup } from './setup.ts';
import type { SkippedLines } from './skipped.ts';
import type { Value } from './value.ts';

/**
 * The outcome of an operation. `ok`: it happened. `fail`: it did not happen and never will. `info`: it may have
 * happened, or may still happen. An operation without a completion is `info` too.
 */
export type OperationOutcome = 'ok' | 'fail' | 'info';

/** A line of a history, as Jepsen writes it. */
export interface HistoryEvent {
  readonly type: 'invoke' | OperationOutcome;
  /** Null: a line about faults, which is no operation (Jepsen's `:nemesis`). */
  readonly process: number | null;
  readonly f: string;
  readonly key: string | null;
  readonly value: Value;
  /**
   * Milliseconds since some moment. It is for figures only, because clocks can step back: events happened in the order
   * of their lines.
   */
  readonly atMs: number | null;
  readonly node: string | null;
  readonly session: string | null;
  readonly final: boolean;
  readonly at: string | null;
  readonly floor?: number;
  readonly readAt?: string;
  readonly result?: string;
  readonly line: number;
}

/** An invocation and its completion. */
export interface Operation {
  /** Counts invocations, from 0. */
  readonly id: number;
  readonly process: number;
  /** Operations of one session are in order. It is the process, unless the history names sessions. */
  readonly session: string;
  readonly f: string;
  readonly key: string | null;
  /** As invoked. */
  readonly input: Value;
  /** As completed; the input again unless it is `ok`. */
  readonly output: Value;
  readonly outcome: OperationOutcome;
  /** Real-time order, as indexes among the events. Invariant: start < end. `info` never ends: Infinity. */
  readonly start: number;
  readonly end: number;
  readonly startMs: number | null;
  readonly endMs: number | null;
  /** The node that replied, or else the node that was asked. */
  readonly node: string | null;
  /** True for the reads of every node that are made at the end, when the cluster is quiet again. */
  readonly final: boolean;
  /** The position of an acknowledged write in the replication log: `1@n1/12`, or `1=1@n2/4` in shard 1. */
  readonly at?: string | undefined;
  /** On a database server, `at` may be later than the write. It came after the index `floor` of the same log. */
  readonly floor?: number | undefined;
  /** Outside a load, in a mode whose nodes share one log: the position in it at which the node answered a read. */
  readonly readAt?: string;
  /** Outside a load: the value of a counter after `incr`. */
  readonly result?: string;
  /** The line of the invocation. */
  readonly line: number;
  /** The user sees the operation in a drawing. So sentences about it leave out its line and its process number. */
  readonly isDrawn?: true;
}

/** The final contents of a node's replication log. */
export interface LogRecord {
  readonly node: string;
  readonly shard: number;
  /** Null: the node did not answer. `starts`: the first position of each epoch, in order. */
  readonly log: { readonly starts: readonly string[]; readonly last: string } | null;
}

/** What a running cluster knows about the acknowledged writes of a history, by the lines of their invocations. */
export interface WriteOutcomes {
  readonly lost: readonly number[];
  readonly undecided: readonly number[];
  /** A clause that says why the cluster could not judge the writes; null if it could. */
  readonly doubt: string | null;
}

/** The data about a history that its file may contain. */
export interface Header {
  /**
   * The incarnation of the cluster's data. After a `reset` the data are new, and their logs say nothing about this
   * history.
   */
  readonly life?: string;
  /** The value of a register before the first write; undefined: not recorded, and null is assumed. */
  readonly initial?: Value;
  /** All nodes, so that checkers notice one that never answers. */
  readonly nodes?: readonly string[];
  /** The type of the keys. `claims`: the claims that the history was made to be checked for. */
  readonly model?: string;
  readonly claims?: readonly string[];
  /** The settings of a load: the promises of its cluster depend on them. */
  readonly setup?: ClusterSetup;
  /** Registers can have several values at the same time, even if no answer shows that. */
  readonly siblings?: boolean;
  /** The cluster keeps one of several concurrent writes, so it can acknowledge a write that never takes effect. */
  readonly dropsWrites?: boolean;
  /**
   * Keys may have had values before the history began. If an operation may depend on one, a violation counts as
   * `unknown`.
   */
  readonly hadData?: boolean;
  /** The history was written while it happened, so its last line may be torn. */
  readonly appended?: boolean;
}

export interface History {
  readonly header: Header;
  /** In order of invocation. */
  readonly operations: readonly Operation[];
  /** Values were `[key value]` tuples of jepsen.independent, and have been split. */
  readonly keyed: boolean;
  /** The log of every node and shard, as it was after all operations; absent: not recorded. */
  readonly logs?: readonly LogRecord[];
  /** The events of the cluster, from the first operation to the last; absent: not recorded. */
  readonly happened?: readonly Happening[];
  /** The last line was torn because the process that wrote it was killed. It is left out. */
  readonly torn?: boolean;
  /** The torn line may have had the outcome of an operation, which could violate a claim. So no claim is `valid`. */
  readonly lacksOutcome?: boolean;
  readonly skipped?: readonly SkippedLines[];
}

/** Real-time order: `a` had ended before `b` began. */
export function precedes(a: Operation, b: Operation): boolean {
  return a.end < b.start;
}
