/**
 * Decides, while a program runs in a sweep, when replab takes a snapshot of its data: before a statement may remove rows
 * that no snapshot has read yet.
 *
 *     INSERT INTO t; INSERT INTO u; (snapshot) TRUNCATE t; TRUNCATE u
 *
 * One snapshot serves all erasures up to the next write. It comes before the statement, and not before its commit,
 * because TRUNCATE locks its table. A clean run gets a snapshot at each such point. A trapped run gets only the next
 * four after the trap, further ones until the trapped write and writes with unusual values are erased, and one before
 * and after the retry of a function, script or trigger.
 */
import type { Commit, TracedStatement } from '../../../../model/commit.ts';
import type { DataChoice, Dataset } from '../../../../model/dataset.ts';
import { beginsWith, mayHideRows } from '../../../../statements/effects.ts';
import type { TraceStep } from '../../../../model/trace.ts';
import { RetryWatch } from '../../../../statements/retry-watch.ts';
import { WrittenTables } from '../../../../statements/written-tables.ts';
import { erasesFrom, listErasures } from './erasures.ts';
import { onlyErases, type DataSnapshot, type TracedRun } from './traced-run.ts';
import { ValueChanges } from './value-changes.ts';

/** Snapshots must be few and small: the program's timeouts run on while it waits, and a clean run keeps them all in memory. */
const limits = { snapshots: 500, snapshotsAfterTrap: 4, valuesPerSnapshot: 200_000, values: 1_000_000 };

interface FollowedWrite {
  readonly pattern: string;
  readonly tables: WrittenTables;
}

export class SnapshotPlan {
  readonly snapshots: DataSnapshot[] = [];
  readonly start: Dataset;
  readonly #changes: ValueChanges;
  readonly #written = new WrittenTables();
  /** The commits since the last snapshot. */
  #sinceSnapshot: Commit[] = [];
  #stepCount = 0;
  #valuesRead = 0;
  #allowedSnapshots: number;
  readonly #retry = new RetryWatch();
  #isTrappedErased = false;
  /** A skipped write leaves no step, so the next erasure needs a snapshot even if nothing was committed since the last one. */
  #mayLackWrite = false;
  /** The trapped statement gets snapshots beyond the allowed number, until its rows are erased. */
  #trapped: FollowedWrite | null = null;
  /** Commits with other values than in the clean runs get further snapshots too, until their rows are erased. */
  #changed: FollowedWrite[] = [];

  /** `start`: the data before the run. `clean` is absent if this run is itself a clean run. */
  constructor(start: Dataset, clean?: readonly TracedRun[]) {
    this.start = start;
    this.#changes = new ValueChanges(clean ?? []);
    this.#allowedSnapshots = clean === undefined ? limits.snapshots : 0;
  }

  /** Takes the next steps of the trace. Returns the tables and keys to read now, or null if no snapshot is due. */
  follow(steps: readonly TraceStep[]): DataChoice | null {
    this.#stepCount += steps.length;
    const isWanted = steps.map((step) => this.#needsSnapshot(step)).includes(true);
    const boundaries = steps.filter((step) => this.#retry.isBoundary(step)).length;
    this.#allowedSnapshots += boundaries;
    if (!isWanted && boundaries === 0) return null;
    if (this.snapshots.length >= limits.snapshots || this.#valuesRead > limits.values) return null;
    return this.chooseWritten();
  }

  /**
   * With two stores, call this when the trap fires in either. No commit tells what the trap will change in the other
   * store, so each later erasure gets a snapshot.
   */
  followAll(): void {
    this.#allowedSnapshots = limits.snapshots;
    this.#mayLackWrite = true;
  }

  /** Chooses the tables and keys that the run has written so far. Null if they have too many values to read. */
  chooseWritten(): DataChoice | null {
    const only: DataChoice = (name) => this.#written.mayHave(name);
    return countValues(this.start, only) <= limits.valuesPerSnapshot ? only : null;
  }

  add(data: Dataset): void {
    this.snapshots.push({ at: this.#stepCount, data });
    // Redis lists all its keys to find the chosen ones.
    this.#valuesRead += countValues(data, () => true) + this.start.keys.length;
    this.#sinceSnapshot = [];
    this.#mayLackWrite = false;
  }

  /** Records a step, and returns whether a snapshot has to come before it. */
  #needsSnapshot(step: TraceStep): boolean {
    if (step.type === 'sent') {
      if (!mayHideRows(step.statement)) return false;
      if (this.#mayLackWrite) return true;
      return this.#sinceSnapshot.some(
        (commit) => this.#deservesSnapshot(commit) && endangers(step.statement, commit),
      );
    }
    if (step.type !== 'commit' && step.type !== 'trap') return false;

    const { commit } = step;
    this.#written.add(commit);
    this.#sinceSnapshot.push(commit);
    if (step.type === 'trap') {
      this.#allowedSnapshots = Math.max(this.#allowedSnapshots, limits.snapshotsAfterTrap);
      this.#trapped = { pattern: commit.pattern, tables: new WrittenTables([commit]) };
      return false;
    }

    this.#noteValues(commit);
    if (this.#trapped?.pattern === commit.pattern) this.#trapped.tables.add(commit);
    else if (this.#trapped !== null && this.snapshots.length >= this.#allowedSnapshots)
      this.#isTrappedErased ||= erasesFrom(step, this.#trapped.tables);
    return false;
  }

  /**
   * Drops from `#changed` what this commit erases. Adds the commit if its values differ from the same commit in the
   * clean run (its `twin`), and an erasure follows there.
   */
  #noteValues(commit: Commit): void {
    this.#changed = this.#changed.filter(
      ({ pattern, tables }) => pattern === commit.pattern || !erasesFrom({ type: 'commit', commit }, tables),
    );
    const twin = this.#changes.take(commit, this.#trapped !== null);
    if (twin !== null && listErasures(twin).length > 0)
      this.#changed.push({ pattern: commit.pattern, tables: new WrittenTables([commit]) });
  }

  #deservesSnapshot(commit: Commit): boolean {
    if (this.snapshots.length < this.#allowedSnapshots) return true;
    if (this.#changed.some(({ tables }) => tables.overlaps(commit))) return true;
    return !this.#isTrappedErased && this.#trapped?.tables.overlaps(commit) === true;
  }
}

/**
 * Whether a statement may remove the rows of a commit. SQL can reach tables that it does not name. But a fixture that
 * empties one table after the other needs only one snapshot.
 */
function endangers(statement: TracedStatement, commit: Commit): boolean {
  if (statement.pattern === commit.pattern) return false;
  const isNarrow =
    statement.keys !== undefined || (onlyErases(commit) && beginsWith(statement, 'delete', 'truncate'));
  return !isNarrow || new WrittenTables([commit]).isNamedIn(statement);
}

function countValues({ tables, keys }: Dataset, only: DataChoice): number {
  let values = 0;
  for (const { name, rows, columns } of tables) if (only(name)) values += rows.length * columns.length;
  for (const key of keys) if (only(key.name)) values += ('members' in key ? key.members : key.fields).length;
  return values;
}
