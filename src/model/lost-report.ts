import type { EntryBody } from '../replication/log/entry.ts';
import type { NodeId } from '../replication/node-id.ts';
import type { FailoverDrop } from './dropped-rows.ts';

/** The acknowledged writes that a cluster has lost since `up` or `reset`. `replab lost --json` prints it. */
export interface LostReport {
  /** The number of lost writes that were acknowledged, including `unlisted` ones. */
  readonly count: number;
  /** The number of further lost writes that may have been acknowledged; on a real engine, the `undecided` ones. */
  readonly perhaps: number;
  /** True if `count` is exact: `perhaps` is 0, and `unknown` is empty. */
  readonly complete: boolean;
  /** A write of several keys has one element for each key. Any other write has one element. */
  readonly writes: readonly LostChange[];
  /** Runs of lost writes with a known position, whose keys and values no disk and no history has. */
  readonly unlisted: readonly {
    readonly shard: number;
    readonly first: string;
    readonly count: number;
    readonly acknowledged: true | null;
  }[];
  /** The reasons why more writes may be lost. */
  readonly unknown: readonly string[];
  /** On a real engine: all figures are only about the writes of keys in the histories of replab's commands and loads. */
  readonly onlyRecorded?: true;
  /** On a real engine: the committed changes of all clients that each failover has dropped, by the old leader's log. */
  readonly dropped?: readonly FailoverDrop[];
}

export interface LostChange {
  readonly shard: number;
  readonly at: string;
  /** Null for a write of tables, and for pages unless a history names their key. */
  readonly key: string | null;
  /** Null for a deletion. If `operation` is not null, this is its argument. */
  readonly value: string | null;
  /** The value before the write; null if there was none, or if it is not known. */
  readonly was: string | null;
  /** False if the write is `gone`, or if its kind of log does not record old values. */
  readonly wasKnown: boolean;
  /** The operation, such as `incr`, if only a history has the write, or if the log does not have its result. */
  readonly operation: string | null;
  /** An entry that names no key: its line in `replab log`, and its body. Pages have no body here. */
  readonly entry: { readonly text: string; readonly body: EntryBody | null } | null;
  /** A user (`--as`), `manual`, or a load and its process: `l1/3`. Null for a Redis client without a name. */
  readonly client: string | null;
  /** By the clock of the node that took the write. Null if it is not known, as for a write that is `gone`. */
  readonly time: string | null;
  /** Null: the write may have been acknowledged. */
  readonly acknowledged: true | null;
  /**
   * `stranded`: `nodes` still have it in their logs. `discarded` and `kept`: they have cut it off, and with `kept` it
   * can be written back. `gone`: no disk has it. On a real engine, `missing`: the leader in `nodes` has lost it;
   * `undecided`: it may have.
   */
  readonly state: 'stranded' | 'discarded' | 'kept' | 'gone' | 'missing' | 'undecided';
  /** The fate of the key of a `kept` write. Null for other writes, and if the log does not show it, as after trimming. */
  readonly since: 'untouched' | 'restored' | 'overwritten' | null;
  readonly nodes: readonly NodeId[];
}
