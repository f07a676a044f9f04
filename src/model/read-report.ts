import type { NodeId } from '../replication/node-id.ts';
import type { Commit, UnreadTraffic } from './commit.ts';

/** The reads of one statement with the same verdict. */
export interface ReadGroup {
  /** The text of the first of these reads. */
  readonly statement: string;
  /** `statement` with `*` in place of its values. */
  readonly pattern: string;
  /** The pattern without comments, as the file of accepted results has it. A long one is cut, and ends with a hash. */
  readonly acceptAs: string;
  readonly times: number;
  readonly nodes: readonly NodeId[];
  /** For the first of these reads: the difference, the error, or the reason why there is no verdict. */
  readonly detail: string;
  /** The program's writes to the tables of the read that the replica lacked. The most frequent is first, then the likeliest. */
  readonly missed: readonly UnseenWrite[];
  /** If their `times` add up to less than the group's, the list had no room for the others. */
  readonly callers: readonly ReadCaller[];
}

/** The reads of a group that have the same comments. */
export interface ReadCaller {
  /** Empty if they have none. */
  readonly comment: string;
  readonly times: number;
  /** The first different sets of values for `$1` and so on, as literals. */
  readonly parameters: readonly (readonly string[])[];
}

export interface UnseenWrite extends Pick<Commit, 'statement' | 'tables'> {
  /** The number of reads that missed it. */
  readonly times: number;
}

/** The result of the check `stale-reads`. */
export interface ReadReport {
  /** The program's acknowledged commits. */
  readonly commits: number;
  /** Its reads at replicas. */
  readonly reads: number;
  /** The reads that came while their replica lacked one of these commits. */
  readonly readsWhileLate: number;
  readonly stale: readonly ReadGroup[];
  /** Reads that failed at a replica, and succeeded at the leader. */
  readonly failed: readonly ReadGroup[];
  readonly unjudged: readonly ReadGroup[];
  /** Reads of a table that an open transaction of the program had written. */
  readonly uncommitted: readonly ReadGroup[];
  /** Reads that would be in one of these four lists, but that the program then repeated with a fresh answer. */
  readonly recovered: readonly ReadGroup[];
  /** Reads that would be in one of the other lists without `--allow`. */
  readonly allowed: readonly ReadGroup[];
  /** The number of further reads, for which their list had no room. */
  readonly unlisted: number;
  /** The patterns of `--allow` that matched no read at a replica. */
  readonly unusedPatterns: readonly string[];
  readonly unread: readonly UnreadTraffic[];
}

/** The query of an ORM begins with a long list of columns. Its table and its conditions are at the end. */
export function cutOutMiddle(text: string, length: number): string {
  const head = Math.floor(length / 4);
  return text.length <= length
    ? text
    : `${text.slice(0, head)} … ${text.slice(head - length)}`.toWellFormed();
}
