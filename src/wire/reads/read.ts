/**
 * The types with which a connection reports its reads to the check for stale reads (`ReadWatch`). One read at a replica:
 *
 * 1. Before the read, the connection asks the replica which transactions it has replayed: the `ReadMoment`.
 * 2. After the read, it passes a `ReplicaRead` to `ReadWatch.judge`.
 * 3. If the replica lacked a write of the program, the leader runs the `SuspectRead` again. `Repeated` says how the rows
 *    compare.
 *
 * Reads at the leader (`LeaderRead`) are reported too, because one may be the program's retry of a stale read.
 */
import type { Commit } from '../../model/commit.ts';
import type { ReadGroup } from '../../model/read-report.ts';
import type { ReplayPoint } from './visibility.ts';

/** A larger result is not compared. */
export const maxAnswerBytes = 4 << 20;
export const hasOldSnapshot =
  'its transaction took its snapshot before a write to its tables, and misses that write without any lag';
export const answerTooLong = 'its answer has more than 4 MiB';

/** The moment of a read's snapshot. */
export interface ReadMoment {
  /** `ReadWatch.countAcknowledged` at that moment. */
  readonly acknowledged: number;
  /** Null: a read can reach all databases, and its tables are as `qualifyTable` gives them. */
  readonly database: string | null;
  readonly replay: ReplayPoint;
  /** Present if the read's transaction took its snapshot at an earlier statement: `acknowledged` at that statement. */
  readonly atSnapshot?: number;
}

export function qualifyTable(database: string, table: string): string {
  return `\`${database}\`.\`${table}\``;
}

/** Identifies a read, for the report and for matching its retries. */
export interface ReadName extends Pick<Commit, 'statement' | 'pattern'> {
  /** `statement` before it was truncated. */
  readonly text: string;
  /** The same number for reads of one database, statement and values, whatever their comments. Null if it is unknown. */
  identify(): number | null;
  findOrigin(): ReadOrigin;
}

/** What helps users to find a read in their code: its pattern, its SQL comments and its parameters. */
export interface ReadOrigin extends Pick<ReadGroup, 'acceptAs'> {
  readonly comment: string;
  readonly parameters: readonly string[];
}

export interface OpenTransaction {
  /** Its writes so far. Null if it has none, or has ended. */
  readonly written: Commit | null;
}

/** A read of the program that has succeeded at the leader. */
export interface LeaderRead extends Pick<ReadName, 'identify'> {
  /** A digest of its rows. */
  readonly rows: number;
  /** `ReadWatch.countFindings` when the program sent it. */
  readonly sentAt: number;
  /** The same count at the last write of its session. */
  readonly wroteAt: number;
  /** The writes of its own transaction. */
  readonly written: Commit | 'unknown' | null;
}

/** The leader needs this to repeat a read. Each protocol adds the request and the replica's result. */
export interface SuspectRead {
  readonly database: string;
  /** The settings of the session, in the order in which to set them. On PostgreSQL, its user is one of them. */
  readonly settings: readonly (readonly [string, string])[];
  readonly text: string;
  /** Null unless the read failed at the replica. */
  readonly errorCode: string | null;
}

/** The result of the repeat at the leader. */
export type Repeated =
  | { readonly kind: 'same' }
  | {
      readonly kind: 'differs';
      /** Those that the statement read there. Null: it may have read any. */
      readonly tables: readonly string[] | null;
      /** Null: it may have seen any commit. */
      readonly snapshot: ReplayPoint | null;
      readonly detail: string;
      /** The kind of write that the difference suggests. */
      readonly cause?: 'insert' | 'update' | 'delete';
    }
  | {
      readonly kind: 'unknown';
      readonly reason: string;
      /** Present if the leader has found the tables all the same. */
      readonly tables?: readonly string[] | null;
    };

export interface ReplicaRead {
  readonly name: ReadName;
  /** Null if the server did not tell it. */
  readonly moment: ReadMoment | null;
  /** It read no other tables than these. Null: it may have read any. */
  readonly tables: readonly string[] | null;
  /** The message of an error that a lagging replica can cause. */
  readonly error: string | null;
  /** The way to repeat it, or a clause that says why there is none. */
  readonly repeat: SuspectRead | string;
  /** A clause that says why other rows at the leader would prove nothing, such as `it chooses rows at random`. */
  readonly doubt: string | null;
  /** Present if it reads data that change without a commit of the program, such as a sequence: a clause that says so. */
  readonly unfollowed?: string;
  /** The tables of the read and of the commits are only guessed from SQL text, so any commit may have changed its rows. */
  readonly guessesTables?: true;
  /** As `LeaderRead.rows`; null without a result. */
  readonly rows: number | null;
  /** The writes of the program's transactions that were open when it came. */
  readonly uncommitted: readonly Commit[];
}

/** A read whose result has not ended. It matters because a client can use the first rows, even if the rest never comes. */
export interface BegunRead extends Pick<ReplicaRead, 'name' | 'moment' | 'tables'> {
  hasRows(): boolean;
}

/** The check for stale reads, as a conversation sees it. */
export interface ReadWatch {
  /** The number of commits that clients have heard of so far. */
  countAcknowledged(): number;
  /** The number of findings so far. It is the clock that orders findings and requests at the leader. */
  countFindings(): number;
  noteLeaderRead(read: LeaderRead): void;
  /** Call this whenever its writes have changed. */
  noteTransaction(transaction: OpenTransaction): void;
  listUncommitted(database: ReadMoment['database']): readonly Commit[];
  /** Whether the replica lagged: it lacked a commit of the program. If not, the tables of a read do not matter. */
  isLate(moment: ReadMoment): boolean;
  /**
   * Call this before the rows come, and the returned function before `judge`. Without that second call, a read that has had
   * rows counts as cut off, and cannot be compared.
   */
  begin(read: BegunRead): () => void;
  /** True: the leader repeats the read. The client must then wait until `resume`, or its next write could change the rows. */
  judge(read: ReplicaRead, resume: () => void): boolean;
}
