/**
 * Remembers the commits of the user's program in the order of their acknowledgements, so that the check for stale reads can
 * tell which of them a replica lacked.
 *
 * For example, the program commits A, B and C, one after the other, and then reads at a replica that has replayed B but not
 * C. `listLacking` yields C and stops at B: a replica replays in order, so it has all that was acknowledged before B began.
 */
import type { Commit } from '../../model/commit.ts';
import { qualifyTable, type ReadMoment } from './read.ts';
import { hasTransaction, type ReplayPoint } from './visibility.ts';

interface Entry {
  readonly commit: Commit;
  /** The number of commits that were acknowledged before this one began. They are all before it in the log. */
  readonly after: number;
}

export class CommitLedger {
  resets = 0;
  readonly #capacity: number;
  readonly #inFlight = new Set<Entry>();
  #entries: Entry[] = [];
  /** The number of commits before `#entries`. A full ledger drops its older half. */
  #dropped = 0;
  /** The number of commits before the last reset. */
  #beforeReset = 0;

  constructor(capacity = 50_000) {
    this.#capacity = capacity;
  }

  get acknowledged(): number {
    return this.#dropped + this.#entries.length;
  }

  /** Returns the function to call at the server's reply. Pass it the transaction's id if only the reply tells that. */
  begin(commit: Commit): (isAcknowledged: boolean, transaction?: string) => void {
    const entry = { commit, after: this.acknowledged };
    this.#inFlight.add(entry);
    return (isAcknowledged, transaction) => {
      if (!this.#inFlight.delete(entry) || !isAcknowledged) return;
      if (transaction !== undefined) entry.commit = { ...commit, transaction };
      if (this.#entries.push(entry) > this.#capacity)
        this.#dropped += this.#entries.splice(0, this.#capacity >> 1).length;
    };
  }

  /** After a reset of the cluster, the writes are gone, and the server may use their transaction ids again. */
  forget(): void {
    this.resets += 1;
    this.#beforeReset = this.#dropped = this.acknowledged;
    this.#entries = [];
    this.#inFlight.clear();
  }

  /**
   * The commits that the replica lacked, the newest first. One without a transaction id counts as lacking, unless the
   * replica had a commit that began after it. A last null stands for commits that the ledger no longer has.
   */
  *listLacking({
    acknowledged,
    database,
    replay,
  }: ReadMoment): Generator<Commit | null, undefined, undefined> {
    let knownReplayed = this.#beforeReset;
    for (let at = acknowledged - 1; at >= knownReplayed; at -= 1) {
      if (at < this.#dropped) return yield null;
      const { commit, after } = this.#entries[at - this.#dropped]!;
      if (commit.transaction !== undefined && hasTransaction(replay, commit.transaction))
        knownReplayed = Math.max(knownReplayed, after);
      else if (isInDatabase(commit, database)) yield commit;
    }
  }

  /** Whether the leader's `snapshot` may contain a write to these tables that was acknowledged only after the read's moment. */
  hasLaterWrite(
    { acknowledged, database }: ReadMoment,
    tables: readonly string[] | null,
    snapshot: ReplayPoint | null,
  ): boolean {
    return (
      acknowledged < this.#dropped ||
      [...this.#entries.slice(acknowledged - this.#dropped), ...this.#inFlight].some(
        ({ commit }) =>
          isInDatabase(commit, database) && mayHaveWritten(commit, tables) && mayBeVisible(commit, snapshot),
      )
    );
  }
}

function mayBeVisible({ isOpaque, transaction }: Commit, snapshot: ReplayPoint | null): boolean {
  return (
    isOpaque === true ||
    transaction === undefined ||
    snapshot === null ||
    hasTransaction(snapshot, transaction)
  );
}

export function isInDatabase(commit: Commit, database: ReadMoment['database']): boolean {
  return database === null || commit.database === database;
}

/** `tables` null stands for all tables. A commit whose tables are unknown may have written to any. */
export function mayHaveWritten(commit: Commit, tables: readonly string[] | null): boolean {
  const isUnknown = commit.isOpaque === true || commit.tables.length === 0;
  const isWritten = (table: string): boolean =>
    commit.tables.some((name) => name === table || qualifyTable(commit.database ?? '', name) === table);
  return tables?.some((table) => isUnknown || isWritten(table)) ?? true;
}
