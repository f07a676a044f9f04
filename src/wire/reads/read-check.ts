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

/** Null stands for commits that nobody knows. */
type Lacking = readonly (Commit | null)[];

const maxBegun = 1000;

type Verdict = Pick<OpenFinding, 'list' | 'detail' | 'missed'>;

/**
 * Judges the reads at replicas. A read is stale if its replica lacked an acknowledged write of the program to one of its
 * tables, and the leader gives other rows. Each half alone gives many false alarms.
 */
export class ReadCheck {
  readonly ledger = new CommitLedger();
  readonly #allow: readonly string[];
  readonly #repeat: (read: SuspectRead) => Promise<Repeated>;
  readonly #unused: Set<string>;
  readonly #repeating = new Set<Promise<void>>();
  readonly #findings = new ReadFindings(this.ledger);
  readonly #transactions = new Set<OpenTransaction>();
  /** Each judges a read whose answer has not ended. */
  readonly #begun = new Set<() => void>();
  #reads = 0;
  #readsWhileLate = 0;

  /** `repeat` never rejects. */
  constructor(allow: readonly string[], repeat: (read: SuspectRead) => Promise<Repeated>) {
    this.#allow = allow;
    this.#repeat = repeat;
    this.#unused = new Set(allow);
  }

  /** `wake` lets the conversation go on, unless its connection has ended. `fail` gets the error of a late verdict. */
  watchAt(node: NodeId, wake: (resume: () => void) => void, fail: (error: unknown) => void): ReadWatch {
    return {
      countAcknowledged: () => this.ledger.acknowledged,
      countFindings: () => this.#findings.count,
      noteLeaderRead: (read) => this.#findings.recover(read),
      noteTransaction: (transaction) => {
        if (transaction.written !== null) this.#findings.openWrites += 1;
        for (const one of this.#transactions.add(transaction))
          if (one.written === null) this.#transactions.delete(one);
      },
      listUncommitted: (database) =>
        [...this.#transactions].flatMap(({ written }) =>
          written !== null && isInDatabase(written, database) ? [written] : [],
        ),
      isLate: (moment) => this.ledger.listLacking(moment).next().done !== true,
      begin: (read) => this.#begin(node, read),
      judge: (read, resume) =>
        this.#judge(node, read, this.#listLacking(read))?.then(() => wake(resume), fail) !== undefined,
    };
  }

  #listLacking({ moment }: Pick<ReplicaRead, 'moment'>): Lacking {
    return moment === null ? [null] : [...this.ledger.listLacking(moment)];
  }

  #begin(node: NodeId, read: BegunRead): () => void {
    // After a reset, the ledger no longer knows them.
    const lacking = this.#listLacking(read);
    const repeat = 'its answer broke off after some rows';
    const giveUp = (): void => {
      this.#begun.delete(giveUp);
      if (read.hasRows())
        void this.#judge(
          node,
          { ...read, error: null, repeat, doubt: null, rows: null, uncommitted: [] },
          lacking,
        );
    };
    if (this.#begun.add(giveUp).size > maxBegun) this.#begun.values().next().value!();
    return () => void this.#begun.delete(giveUp);
  }

  /** Null if the verdict needs no repeat at the leader. */
  #judge(node: NodeId, read: ReplicaRead, lacking: Lacking): Promise<void> | null {
    const { name, moment, tables, error, repeat } = read;
    const allowing = this.#allow.filter((pattern) => matchesStatement(pattern, name.text));
    for (const pattern of allowing) this.#unused.delete(pattern);
    const number = (this.#reads += 1);
    if (moment !== null && lacking.length > 0) this.#readsWhileLate += 1;
    const { resets } = this.ledger;
    const sentAt = this.#findings.count;
    const note = (repeated: Repeated): void => {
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
        missed: Array.from(
          Map.groupBy(verdict.missed, ({ pattern }) => pattern).values(),
          ([newest]) => newest!,
        ),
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
      note(isSuspect ? { kind: 'unknown', reason: repeat as string } : { kind: 'same' });
      return null;
    }
    const done: Promise<void> = this.#repeat(repeat)
      .then(note)
      .finally(() => this.#repeating.delete(done));
    this.#repeating.add(done);
    return done;
  }

  async report(): Promise<Omit<ReadReport, 'unread'>> {
    for (const giveUp of this.#begun) giveUp();
    await Promise.all(this.#repeating);
    return {
      commits: this.ledger.acknowledged,
      reads: this.#reads,
      readsWhileLate: this.#readsWhileLate,
      ...this.#findings.report(),
      unusedPatterns: [...this.#unused],
    };
  }

  /** Null: the read is right. */
  #decide(read: ReplicaRead, lacking: Lacking, repeated: Repeated): Verdict | null {
    if (repeated.kind === 'same') return null;
    const { moment, error, doubt } = read;
    const tables = findTables(read, repeated);
    const writers = keepWriters(lacking, tables);
    const missed = writers.filter((one) => one !== null).map((one) => nameWriteTo(one, tables ?? []));
    const leaveOpen = (detail: string): Verdict => ({ list: 'unjudged', detail, missed });
    const mayBeUnlisted =
      read.guessesTables === true && (repeated.kind === 'differs' || tables?.length !== 0);
    if (writers.length === 0 && error === null && read.unfollowed === undefined && !mayBeUnlisted)
      return null;
    if (repeated.kind === 'unknown') return leaveOpen(repeated.reason);
    if (error !== null) return { list: 'failed', detail: error, missed };
    if (writers.length === 0)
      return leaveOpen(
        read.unfollowed ??
          `${repeated.detail}; it lacked writes of the program, but none that names these tables`,
      );
    if (moment === null || missed.length === 0)
      return leaveOpen('the replica lacked more commits than replab remembers');
    if (this.ledger.hasLaterWrite(moment, tables, repeated.snapshot))
      return leaveOpen('the program wrote to its tables meanwhile, which may explain the difference');
    const { atSnapshot: acknowledged = moment.acknowledged } = moment;
    if (this.ledger.hasLaterWrite({ ...moment, acknowledged }, tables, repeated.snapshot))
      return leaveOpen(`${repeated.detail}; but ${hasOldSnapshot}`);
    if (doubt !== null) return leaveOpen(doubt);
    const { detail, cause = '' } = repeated;
    const fits = ({ statement }: Commit): number => Number(statement.toLowerCase().startsWith(cause));
    return { list: 'stale', detail, missed: missed.toSorted((a, b) => fits(b) - fits(a)) };
  }
}

/** The leader knows them better: at the replica, a transaction also holds the locks of its earlier statements. */
function findTables(read: ReplicaRead, repeated: Repeated): readonly string[] | null {
  return repeated.kind === 'same' || repeated.tables === undefined ? read.tables : repeated.tables;
}

/** No other session can see these writes, so a repeat cannot tell whether they change the rows of the read. */
function findUncommitted({ uncommitted, tables }: ReplicaRead): Verdict | null {
  const missed = uncommitted
    .filter((one) => mayHaveWritten(one, tables))
    .map((one) => nameWriteTo(one, tables ?? []));
  const detail = 'an open transaction of the program had written to its tables';
  return missed.length === 0 ? null : { list: 'uncommitted', detail, missed };
}

function keepWriters(commits: Lacking, tables: readonly string[] | null): Lacking {
  return tables?.length === 0 ? [] : commits.filter((one) => one === null || mayHaveWritten(one, tables));
}

/** A transaction goes by its first write, but a later one may be the one to these tables. */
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
