import type { Commit } from '../../model/commit.ts';
import type { ReadGroup } from '../../model/read-report.ts';

/** A larger answer is not compared. */
export const mostAnswerBytes = 4 << 20;
export const answerTooLong = 'its answer has more than 4 MiB';

/** The transactions that a server lacked just before a read. */
export interface ReplayPoint {
  /** It lacked this id and all higher ones. */
  readonly next: number;
  /** The lower ids that it lacked. */
  readonly open: readonly number[];
}

/** The moment of a read's snapshot. */
export interface ReadMoment {
  /** `ReadWatch.countAcknowledged` at that moment. */
  readonly acknowledged: number;
  readonly database: string;
  readonly replay: ReplayPoint;
}

export interface ReadName extends Pick<Commit, 'statement' | 'pattern'> {
  /** `statement` before it was cut. */
  readonly text: string;
  /** The same number for reads of one database, statement and values, whatever their comments. Null if it is unknown. */
  identify(): number | null;
  findOrigin(): ReadOrigin;
}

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
  /** A digest of its answer. */
  readonly rows: number;
  /** `ReadWatch.countFindings` when the program sent it. */
  readonly sentAt: number;
  /** The same count at the last write of its session. */
  readonly wroteAt: number;
  /** The writes of its own transaction. */
  readonly written: Commit | 'unknown' | null;
}

/** All that the leader needs to repeat a read. */
export interface SuspectRead {
  readonly database: string;
  /** The user and the settings of the session, in the order in which to set them. */
  readonly settings: readonly (readonly [string, string])[];
  readonly text: string;
  /** The messages that run the one statement. */
  readonly request: Uint8Array;
  /** The replica's replies. */
  readonly answer: Uint8Array;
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
      readonly snapshot: ReplayPoint;
      readonly detail: string;
      /** The kind of write that the difference suggests. */
      readonly cause?: 'insert' | 'update' | 'delete';
    }
  | { readonly kind: 'unknown'; readonly reason: string };

export interface ReplicaRead {
  readonly name: ReadName;
  /** Null if the server did not tell it. */
  readonly moment: ReadMoment | null;
  /** It read no other tables than these. Null: it may have read any. */
  readonly tables: readonly string[] | null;
  /** The message of an error that a late replica can cause. */
  readonly error: string | null;
  /** The way to repeat it, or a clause that says why there is none. */
  readonly repeat: SuspectRead | string;
  /** A clause that says why other rows at the leader would prove nothing. */
  readonly doubt: string | null;
  /** Present if it reads data that change without a commit in the ledger: a clause that names them. */
  readonly unfollowed?: string;
  /** As `LeaderRead.rows`; null without an answer. */
  readonly rows: number | null;
  /** The writes of the program's transactions that were open when it came. */
  readonly uncommitted: readonly Commit[];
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
  listUncommitted(database: string): readonly Commit[];
  /** Whether the replica lacked a commit of the program. If not, the tables of a read do not matter. */
  isLate(moment: ReadMoment): boolean;
  /** True: the leader repeats the read. The client must then wait until `resume`, or its next write could change the rows. */
  judge(read: ReplicaRead, resume: () => void): boolean;
}
