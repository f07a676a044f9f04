import type { ReadReport } from '../../model/read-report.ts';
import { mayHaveWritten, type CommitLedger } from './ledger.ts';
import { ReadGroups, type ReadFinding } from './read-groups.ts';
import type { LeaderRead, ReplicaRead } from './read.ts';

const lists = ['stale', 'failed', 'unjudged', 'uncommitted', 'recovered', 'allowed'] as const;
type List = (typeof lists)[number];

export interface OpenFinding extends ReadFinding, Pick<ReplicaRead, 'moment' | 'tables' | 'rows'> {
  list: List;
  /** See `ReadName.identify`. */
  readonly id: number | null;
  /** Its position among all reads at replicas. */
  readonly number: number;
  /** `CommitLedger.resets` at the read. */
  readonly resets: number;
  /** `ReadFindings.writes` when the program got the answer. */
  readonly writes: number;
}

const maxOpen = 5000;

/** Keeps the latest findings open, because a repeat can still recover their reads. */
export class ReadFindings {
  count = 0;
  /** How often an open transaction has reported new writes. */
  openWrites = 0;
  readonly #ledger: CommitLedger;
  readonly #open: OpenFinding[] = [];
  readonly #groups = new Map(lists.map((list) => [list, new ReadGroups()]));

  constructor(ledger: CommitLedger) {
    this.#ledger = ledger;
  }

  /** It grows with each write that may use the answer of a read. */
  get writes(): number {
    return this.#ledger.acknowledged + this.openWrites;
  }

  add(finding: OpenFinding): void {
    this.count += 1;
    if (this.#open.push(finding) > maxOpen) this.#close(1);
  }

  /** One repeat at the leader recovers one read: the latest. */
  recover(repeat: LeaderRead): void {
    this.#recoverAt(this.#listRepeated(repeat).at(-1) ?? -1, repeat);
  }

  /** A fresh answer of a replica ends a polling loop, so it recovers each read of that loop. */
  recoverAtReplica(repeat: Pick<LeaderRead, 'identify' | 'rows' | 'sentAt'>, number: number): void {
    // A program that has gone on to write did not wait for the replica, and asks again only by chance.
    const polls = this.#listRepeated(repeat).filter((at) => this.#open[at]!.writes === this.writes);
    const isLoop = polls.length > 1 || polls.every((at) => this.#open[at]!.number === number - 1);
    for (const at of polls) this.#recoverAt(at, { ...repeat, wroteAt: 0, written: null }, isLoop);
  }

  /** The indexes of the open findings that this read repeats. */
  #listRepeated(repeat: Pick<LeaderRead, 'identify' | 'sentAt'>): readonly number[] {
    const id = this.#open.length === 0 ? null : repeat.identify();
    const closed = this.count - this.#open.length;
    return [...this.#open.keys()].filter(
      (at) =>
        id !== null &&
        this.#open[at]!.id === id &&
        this.#open[at]!.list !== 'recovered' &&
        closed + at < repeat.sentAt,
    );
  }

  #recoverAt(at: number, repeat: LeaderRead, isRetry = true): void {
    const closed = this.count - this.#open.length;
    const finding = this.#open[at];
    if (finding === undefined || finding.list === 'allowed') return;
    const { list, moment, tables, rows, resets } = finding;
    // An old snapshot, or an old leader, gives the stale rows again.
    if (moment === null || resets !== this.#ledger.resets || (rows === repeat.rows && list !== 'unjudged'))
      return;
    const written = repeat.wroteAt > closed + at ? repeat.written : null;
    if (written === 'unknown' || (written !== null && mayHaveWritten(written, tables))) return;
    if (this.#ledger.hasLaterWrite(moment, tables, null)) return;
    if (isRetry && this.writes === finding.writes && written === null) finding.list = 'recovered';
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
