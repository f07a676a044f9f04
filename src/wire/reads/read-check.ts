/**
 * Judges the reads of the user's program at replicas, for the check `stale-reads`.
 *
 * A read is *suspect* if its replica lacked an acknowledged write of the program to one of its tables. The leader then
 * repeats the read, and the read is stale if the leader returns other rows. Either test alone gives many false alarms.
 *
 * For example, the program inserts order 7, and selects it at a replica that has not replayed the insert. The replica
 * returns no row and the leader one, so the read is stale, and the report names the insert as `missed`.
 */
import type { Commit } from '../../model/commit.ts';
import type { ReadReport } from '../../model/read-report.ts';
import { matchesStatement } from '../../statements/patterns.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { CommitLedger, isInDatabase, mayHaveWritten } from './ledger.ts';
import { ReadFindings, type OpenFinding } from './findings.ts';
import {
  hasOldSnapshot,
  type BegunRead,
  type OpenTransaction,
  type ReadWatch,
  type Repeated,
  type ReplicaRead,
  type SuspectRead,
} from './read.ts';

/** The commits that a replica lacked. Null stands for unknown ones, such as those that the ledger has dropped. */
type Lacking = readonly (Commit | null)[];

const maxBegun = 1000;

type Verdict = Pick<OpenFinding, 'list' | 'detail' | 'missed'>;

export class ReadCheck {
  readonly ledger = new CommitLedger();
  readonly #allow: readonly string[];
  readonly #repeat: (read: SuspectRead) => Promise<Repeated>;
  readonly #unusedPatterns: Set<string>;
  readonly #repeating = new Set<Promise<void>>();
  readonly #findings = new ReadFindings(this.ledger);
  readonly #transactions = new Set<OpenTransaction>();
  /** For each read whose result has not ended: a function that reports it as cut off. */
  readonly #begun = new Set<() => void>();
  #reads = 0;
  #readsWhileLate = 0;

  /** `allow` has the patterns of `--allow`. `repeat` runs a read at the leader, and never rejects. */
  constructor(allow: readonly string[], repeat: (read: SuspectRead) => Promise<Repeated>) {
    this.#allow = allow;
    this.#repeat = repeat;
    this.#unusedPatterns = new Set(allow);
  }

  /** For one connection. `wake` resumes it after a verdict, unless it has ended. `fail` gets any error of that verdict. */
  watchAt(node: NodeId, wake: (resume: () => void) => void, fail: (error: unknown) => void): ReadWatch {
    return {
      countAcknowledged: () => this.ledger.acknowledged,
      countFindings: () => this.#findings.count,
      noteLeaderRead: (read) => this.#findings.recover(read),
      noteTransaction: (transaction) => {
        if (transaction.written !== null) this.#findings.openWrites += 1;
        this.#transactions.add(transaction);
        for (const open of this.#transactions) if (open.written === null) this.#transactions.delete(open);
      },
      listUncommitted: (database) =>
        [...this.#transactions].flatMap(({ written }) =>
          written !== null && isInDatabase(written, database) ? [written] : [],
        ),
      isLate: (moment) => this.ledger.listLacking(moment).next().done !== true,
      begin: (read) => this.#begin(node, read),
      judge: (read, resume) => {
        const repeating = this.#judge(node, read, this.#listLacking(read));
        void repeating?.then(() => wake(resume), fail);
        return repeating !== null;
      },
    };
  }

  #listLacking({ moment }: Pick<ReplicaRead, 'moment'>): Lacking {
    return moment === null ? [null] : [...this.ledger.listLacking(moment)];
  }

  /** Remembers a read until the returned function is called. If that never happens, its result has broken off. */
  #begin(node: NodeId, read: BegunRead): () => void {
    // The lacking commits are listed now, because a reset of the cluster may clear the ledger before the report.
    const lacking = this.#listLacking(read);
    const repeat = 'its answer broke off after some rows';
    const reportCutOff = (): void => {
      this.#begun.delete(reportCutOff);
      if (read.hasRows())
        void this.#judge(
          node,
          { ...read, error: null, repeat, doubt: null, rows: null, uncommitted: [] },
          lacking,
        );
    };
    this.#begun.add(reportCutOff);
    if (this.#begun.size > maxBegun) {
      const [reportOldest] = this.#begun;
      reportOldest!();
    }
    return () => void this.#begun.delete(reportCutOff);
  }

  /** Records the verdict on a read. Returns a promise if the leader must repeat the read first, and otherwise null. */
  #judge(node: NodeId, read: ReplicaRead, lacking: Lacking): Promise<void> | null {
    const { name, moment, tables, error, repeat } = read;
    const allowing = this.#allow.filter((pattern) => matchesStatement(pattern, name.text));
    for (const pattern of allowing) this.#unusedPatterns.delete(pattern);

    const number = (this.#reads += 1);
    if (moment !== null && lacking.length > 0) this.#readsWhileLate += 1;
    const { resets } = this.ledger;
    const sentAt = this.#findings.count;

    const recordVerdict = (repeated: Repeated): void => {
      const verdict = this.#decide(read, lacking, repeated) ?? findUncommitted(read);
      if (verdict === null && read.rows !== null)
        this.#findings.recoverAtReplica({ identify: () => name.identify(), rows: read.rows, sentAt }, number);
      if (verdict === null) return;
      this.#findings.add({
        ...name.findOrigin(),
        statement: name.statement,
        pattern: name.pattern,
        id: name.identify(),
        list: allowing.length > 0 ? 'allowed' : verdict.list,
        detail: verdict.detail,
        missed: keepFirstOfEachPattern(verdict.missed),
        tables: findTables(read, repeated),
        rows: read.rows,
        node,
        moment,
        number,
        resets,
        writes: this.#findings.writes,
      });
    };

    const isSuspect =
      error !== null ||
      read.unfollowed !== undefined ||
      (this.ledger.acknowledged > 0 && keepWriters(lacking, tables).length > 0);
    if (!isSuspect || typeof repeat === 'string') {
      recordVerdict(isSuspect ? { kind: 'unknown', reason: repeat as string } : { kind: 'same' });
      return null;
    }

    const done: Promise<void> = this.#repeat(repeat)
      .then(recordVerdict)
      .finally(() => this.#repeating.delete(done));
    this.#repeating.add(done);
    return done;
  }

  async report(): Promise<Omit<ReadReport, 'unread'>> {
    for (const reportCutOff of this.#begun) reportCutOff();
    await Promise.all(this.#repeating);
    return {
      commits: this.ledger.acknowledged,
      reads: this.#reads,
      readsWhileLate: this.#readsWhileLate,
      ...this.#findings.report(),
      unusedPatterns: [...this.#unusedPatterns],
    };
  }

  /** Null: the read is right. It is `stale` only if nothing but lag can explain the difference. */
  #decide(read: ReplicaRead, lacking: Lacking, repeated: Repeated): Verdict | null {
    if (repeated.kind === 'same') return null;
    const { moment, error, doubt } = read;
    const tables = findTables(read, repeated);
    const writers = keepWriters(lacking, tables);
    const missed = writers
      .filter((commit) => commit !== null)
      .map((commit) => nameWriteTo(commit, tables ?? []));
    const unjudged = (detail: string): Verdict => ({ list: 'unjudged', detail, missed });

    // If the tables are only guessed from names, a commit can matter although it names none of them.
    const mayBeUnlisted =
      read.guessesTables === true && (repeated.kind === 'differs' || tables?.length !== 0);
    if (writers.length === 0 && error === null && read.unfollowed === undefined && !mayBeUnlisted)
      return null;

    if (repeated.kind === 'unknown') return unjudged(repeated.reason);
    if (error !== null) return { list: 'failed', detail: error, missed };
    if (writers.length === 0)
      return unjudged(
        read.unfollowed ??
          `${repeated.detail}; it lacked writes of the program, but none that names these tables`,
      );
    if (moment === null || missed.length === 0)
      return unjudged('the replica lacked more commits than replab remembers');
    if (this.ledger.hasLaterWrite(moment, tables, repeated.snapshot))
      return unjudged('the program wrote to its tables meanwhile, which may explain the difference');

    // In a transaction with an old snapshot, a write since that snapshot explains the difference too.
    const { atSnapshot: acknowledged = moment.acknowledged } = moment;
    if (this.ledger.hasLaterWrite({ ...moment, acknowledged }, tables, repeated.snapshot))
      return unjudged(`${repeated.detail}; but ${hasOldSnapshot}`);
    if (doubt !== null) return unjudged(doubt);

    // The likeliest write comes first: an INSERT, for example, if a row is missing.
    const { detail, cause = '' } = repeated;
    const matchesCause = ({ statement }: Commit): number => Number(statement.toLowerCase().startsWith(cause));
    return { list: 'stale', detail, missed: missed.toSorted((a, b) => matchesCause(b) - matchesCause(a)) };
  }
}

/** The tables of a read. The leader knows them better: a replica's list also has those of earlier reads in the transaction. */
function findTables(read: ReplicaRead, repeated: Repeated): readonly string[] | null {
  return repeated.kind === 'same' || repeated.tables === undefined ? read.tables : repeated.tables;
}

/** Warns of open transactions that wrote the read's tables. A repeat cannot see their writes, and so cannot judge. */
function findUncommitted({ uncommitted, tables }: ReplicaRead): Verdict | null {
  const missed = uncommitted
    .filter((commit) => mayHaveWritten(commit, tables))
    .map((commit) => nameWriteTo(commit, tables ?? []));
  const detail = 'an open transaction of the program had written to its tables';
  return missed.length === 0 ? null : { list: 'uncommitted', detail, missed };
}

/** The commits that may have written to one of these tables. */
function keepWriters(commits: Lacking, tables: readonly string[] | null): Lacking {
  return tables?.length === 0
    ? []
    : commits.filter((commit) => commit === null || mayHaveWritten(commit, tables));
}

function keepFirstOfEachPattern(commits: readonly Commit[]): readonly Commit[] {
  const byPattern = Map.groupBy(commits, ({ pattern }) => pattern);
  return Array.from(byPattern.values(), ([first]) => first!);
}

/** A commit's `statement` is its first write. For the report, this replaces it with the one that wrote to these tables. */
function nameWriteTo(commit: Commit, tables: readonly string[]): Commit {
  if (commit.tables.length < 2) return commit;
  const names = new Set(
    tables.map((table) => table.split('.').at(-1)!.replaceAll(/["`]/g, '').toLowerCase()),
  );
  const statement = commit.statements.find((text) =>
    [...text.matchAll(writeTarget)].some(([, name]) => names.has(name!.toLowerCase())),
  );
  return { ...commit, statement: statement ?? commit.statement };
}

const writeTarget = /\b(?:into|copy|update|delete\s+from)\s+(?:["`]?\w+["`]?\.)?["`]?(\w+)/gi;
