/**
 * Keeps the *findings* of the check for stale reads: the reads at replicas that were stale, failed, or could not be judged.
 *
 * A finding is not final at once, because a program may handle lag by retrying. If a replica returns no row for order 7,
 * and the program repeats the query at the leader and gets the row, the finding moves from the list `stale` to `recovered`.
 * If the program wrote to another table in between, it may have used the stale result, and the finding moves to `unjudged`.
 * So the latest findings stay *open* to change. Older ones are *closed*: only their counts by statement remain.
 */
import type { ReadReport } from '../../model/read-report.ts';
import { mayHaveWritten, type CommitLedger } from './ledger.ts';
import { ReadGroups, type ReadFinding } from './read-groups.ts';
import type { LeaderRead, ReplicaRead } from './read.ts';

const lists = ['stale', 'failed', 'unjudged', 'uncommitted', 'recovered', 'allowed'] as const;
type List = (typeof lists)[number];

export interface OpenFinding extends ReadFinding, Pick<ReplicaRead, 'moment' | 'tables' | 'rows'> {
  list: List;
  /** The same for all reads of one statement with the same values. Null: no retry can match this finding. */
  readonly id: number | null;
  /** Its position among all reads at replicas. */
  readonly number: number;
  /** How often the cluster had been reset at the read. */
  readonly resets: number;
  /** `ReadFindings.writes` when the program got the result. */
  readonly writes: number;
}

const maxOpen = 5000;

export class ReadFindings {
  /** The number of all findings, open and closed. */
  count = 0;
  /** How often an open transaction has reported new writes. */
  openWrites = 0;
  readonly #ledger: CommitLedger;
  readonly #open: OpenFinding[] = [];
  readonly #groups = new Map(lists.map((list) => [list, new ReadGroups()]));

  constructor(ledger: CommitLedger) {
    this.#ledger = ledger;
  }

  /** A counter of the program's writes. If it is unchanged since a read, no write can have used the result of that read. */
  get writes(): number {
    return this.#ledger.acknowledged + this.openWrites;
  }

  add(finding: OpenFinding): void {
    this.count += 1;
    if (this.#open.push(finding) > maxOpen) this.#close(1);
  }

  /** One retry at the leader recovers one read: the latest. */
  recover(retry: LeaderRead): void {
    const latest = this.#listRetried(retry).at(-1);
    if (latest !== undefined) this.#recoverAt(latest, retry);
  }

  /** A fresh result from a replica ends a polling loop, and recovers all its reads. `number`: see `OpenFinding`. */
  recoverAtReplica(retry: Pick<LeaderRead, 'identify' | 'rows' | 'sentAt'>, number: number): void {
    // A program that has gone on to write did not wait for the replica, and repeats the query only by coincidence.
    const polls = this.#listRetried(retry).filter((at) => this.#open[at]!.writes === this.writes);
    // A single earlier read counts as polling only if no other read at a replica came between it and the retry.
    const isLoop = polls.length > 1 || polls.every((at) => this.#open[at]!.number === number - 1);
    for (const at of polls) this.#recoverAt(at, { ...retry, wroteAt: 0, written: null }, isLoop);
  }

  /** The indexes of the open findings that have the retry's statement and values, and were made before it was sent. */
  #listRetried(retry: Pick<LeaderRead, 'identify' | 'sentAt'>): readonly number[] {
    const id = this.#open.length === 0 ? null : retry.identify();
    if (id === null) return [];

    const indexes: number[] = [];
    for (const [at, finding] of this.#open.entries())
      if (finding.id === id && finding.list !== 'recovered' && this.#countBefore(at) < retry.sentAt)
        indexes.push(at);
    return indexes;
  }

  /** The number of findings before the open one at this index. `sentAt` and `wroteAt` are such counts too. */
  #countBefore(at: number): number {
    return this.count - this.#open.length + at;
  }

  /**
   * Moves an open finding to `recovered` if the retry got fresh rows and the program has written nothing in between.
   * After a write to other tables, or a retry that may be a coincidence (not `isDeliberate`), it becomes `unjudged`.
   */
  #recoverAt(at: number, retry: LeaderRead, isDeliberate = true): void {
    const finding = this.#open[at]!;
    const { list, moment, tables, rows, resets } = finding;
    if (list === 'allowed' || moment === null || resets !== this.#ledger.resets) return;
    // An old snapshot, or an old leader, gives the stale rows again.
    if (rows === retry.rows && list !== 'unjudged') return;

    // If the program has written to these tables since, the retry may only show that write.
    const writtenSince = retry.wroteAt > this.#countBefore(at) ? retry.written : null;
    if (writtenSince === 'unknown' || (writtenSince !== null && mayHaveWritten(writtenSince, tables))) return;
    if (this.#ledger.hasLaterWrite(moment, tables, null)) return;

    const hasWrittenNothing = this.writes === finding.writes && writtenSince === null;
    if (isDeliberate && hasWrittenNothing) finding.list = 'recovered';
    else if (list === 'stale' || list === 'failed')
      this.#open[at] = {
        ...finding,
        id: null,
        list: 'unjudged',
        detail: `${finding.detail}; the program repeated it later, but may have used the old answer before that`,
      };
  }

  report(): Pick<ReadReport, List | 'unlisted'> {
    this.#close(Infinity);
    const all = [...this.#groups];
    return {
      ...(Object.fromEntries(all.map(([list, groups]) => [list, groups.list()])) as Pick<ReadReport, List>),
      unlisted: all.reduce((sum, [, { unlisted }]) => sum + unlisted, 0),
    };
  }

  #close(count: number): void {
    for (const finding of this.#open.splice(0, count)) this.#groups.get(finding.list)!.add(finding);
  }
}
