import type { Commit } from '../../model/commit.ts';
import { qualifyTable, type ReadMoment } from './read.ts';
import { hasTransaction, type ReplayPoint } from './visibility.ts';

interface Entry {
  readonly commit: Commit;
  /** The number of commits that were acknowledged before this one began. They are all before it in the log. */
  readonly after: number;
}

/** The program's commits, in the order of their acknowledgements. */
export class CommitLedger {
  resets = 0;
  readonly #room: number;
  readonly #inFlight = new Set<Entry>();
  #entries: Entry[] = [];
  /** The number of commits before `#entries`. */
  #first = 0;
  /** The number of commits before the last reset. */
  #undone = 0;

  constructor(room = 50_000) {
    this.#room = room;
  }

  get acknowledged(): number {
    return this.#first + this.#entries.length;
  }

  /** Returns the function that ends the commit. It takes `Commit.transaction`, if only the answer tells it. */
  begin(commit: Commit): (isAcknowledged: boolean, transaction?: string) => void {
    const entry = { commit, after: this.acknowledged };
    this.#inFlight.add(entry);
    return (isAcknowledged, transaction) => {
      if (!this.#inFlight.delete(entry) || !isAcknowledged) return;
      if (transaction !== undefined) entry.commit = { ...commit, transaction };
      if (this.#entries.push(entry) > this.#room)
        this.#first += this.#entries.splice(0, this.#room >> 1).length;
    };
  }

  /** After a reset, the writes are gone, and the server may use their ids again. */
  forget(): void {
    this.resets += 1;
    this.#undone = this.#first = this.acknowledged;
    this.#entries = [];
    this.#inFlight.clear();
  }

  /**
   * The commits that the replica lacked, the newest first. A commit without an id counts until the replica has a later one.
   * A last null stands for commits that the ledger no longer has.
   */
  *listLacking({
    acknowledged,
    database,
    replay,
  }: ReadMoment): Generator<Commit | null, undefined, undefined> {
    let replayed = this.#undone;
    for (let at = acknowledged - 1; at >= replayed; at -= 1) {
      if (at < this.#first) return yield null;
      const { commit, after } = this.#entries[at - this.#first]!;
      if (commit.transaction !== undefined && hasTransaction(replay, commit.transaction))
        replayed = Math.max(replayed, after);
      else if (isInDatabase(commit, database)) yield commit;
    }
  }

  /** Whether the leader's snapshot may have a write to these tables that the program had not heard of at that moment. */
  hasLaterWrite(
    { acknowledged, database }: ReadMoment,
    tables: readonly string[] | null,
    snapshot: ReplayPoint | null,
  ): boolean {
    return (
      acknowledged < this.#first ||
      [...this.#entries.slice(acknowledged - this.#first), ...this.#inFlight].some(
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

/** Null stands for all tables. */
export function mayHaveWritten(commit: Commit, tables: readonly string[] | null): boolean {
  const isUnknown = commit.isOpaque === true || commit.tables.length === 0;
  const isWritten = (table: string): boolean =>
    commit.tables.some((one) => one === table || qualifyTable(commit.database ?? '', one) === table);
  return tables?.some((table) => isUnknown || isWritten(table)) ?? true;
}
