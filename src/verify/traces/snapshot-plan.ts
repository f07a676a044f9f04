import type { Commit, TracedStatement } from '../../model/commit.ts';
import type { DataChoice, Dataset } from '../../model/dataset.ts';
import { beginsWith, mayHideRows } from '../../statements/effects.ts';
import type { TraceStep } from '../../model/trace.ts';
import { RetryWatch } from '../../statements/retry-watch.ts';
import { WrittenTables } from '../../statements/written-tables.ts';
import { erasesFrom, listErasures } from './erasures.ts';
import { onlyErases, type DataSnapshot, type TracedRun } from './traced-run.ts';
import { ValueChanges } from './value-changes.ts';

/** The program waits during a snapshot, within its own timeouts, and a clean run keeps all its snapshots. */
const limits = { snapshots: 500, snapshotsAfterTrap: 4, valuesPerSnapshot: 200_000, values: 1_000_000 };

interface FollowedWrite {
  readonly pattern: string;
  readonly tables: WrittenTables;
}

/** Follows the trace of a run, and says when to look at its data: before a statement may remove what no snapshot has seen. */
export class SnapshotPlan {
  readonly snapshots: DataSnapshot[] = [];
  readonly start: Dataset;
  readonly #changes: ValueChanges;
  readonly #written = new WrittenTables();
  #unseen: Commit[] = [];
  #steps = 0;
  #values = 0;
  #allowedSnapshots: number;
  readonly #retry = new RetryWatch();
  #isTrappedErased = false;
  /** A skipped write leaves no step, so the next erasure needs a snapshot even if nothing is unseen. */
  #mayLackWrite = false;
  /** It gets snapshots beyond the allowed number, until its rows are erased. */
  #trapped: FollowedWrite | null = null;
  /** Commits with other values than in the clean runs get further snapshots too, until their rows are erased. */
  #changed: FollowedWrite[] = [];

  /** Only a run with a trap gets the `clean` runs. */
  constructor(start: Dataset, clean?: readonly TracedRun[]) {
    this.start = start;
    this.#changes = new ValueChanges(clean ?? []);
    this.#allowedSnapshots = clean === undefined ? limits.snapshots : 0;
  }

  /** Takes the next steps, and returns what to read now; null if nothing. */
  follow(steps: readonly TraceStep[]): DataChoice | null {
    this.#steps += steps.length;
    const isWanted = steps.map((step) => this.#take(step)).includes(true);
    const boundaries = steps.filter((step) => this.#retry.isBoundary(step)).length;
    this.#allowedSnapshots += boundaries;
    if (
      (!isWanted && boundaries === 0) ||
      this.snapshots.length >= limits.snapshots ||
      this.#values > limits.values
    )
      return null;
    return this.chooseWritten();
  }

  /** With two stores, call this when the trap fires in either. No commit tells what it will change in the other, so each later erasure counts. */
  followAll(): void {
    this.#allowedSnapshots = limits.snapshots;
    this.#mayLackWrite = true;
  }

  /** All that the run has written so far; null if that is too much to read. */
  chooseWritten(): DataChoice | null {
    const only: DataChoice = (name) => this.#written.mayHave(name);
    return countValues(this.start, only) <= limits.valuesPerSnapshot ? only : null;
  }

  add(data: Dataset): void {
    this.snapshots.push({ at: this.#steps, data });
    // Redis lists all its keys to find the chosen ones.
    this.#values += countValues(data, () => true) + this.start.keys.length;
    this.#unseen = [];
    this.#mayLackWrite = false;
  }

  #take(step: TraceStep): boolean {
    if (step.type === 'sent')
      return (
        mayHideRows(step.statement) &&
        (this.#mayLackWrite ||
          this.#unseen.some((commit) => this.#isFollowed(commit) && endangers(step.statement, commit)))
      );
    if (step.type !== 'commit' && step.type !== 'trap') return false;
    const { commit } = step;
    this.#written.add(commit);
    this.#unseen.push(commit);
    if (step.type === 'commit') this.#noteValues(commit);
    if (step.type === 'trap') {
      this.#allowedSnapshots = Math.max(this.#allowedSnapshots, limits.snapshotsAfterTrap);
      this.#trapped = { pattern: commit.pattern, tables: new WrittenTables([commit]) };
    } else if (this.#trapped?.pattern === commit.pattern) this.#trapped.tables.add(commit);
    else if (this.#trapped !== null && this.snapshots.length >= this.#allowedSnapshots)
      this.#isTrappedErased ||= erasesFrom(step, this.#trapped.tables);
    return false;
  }

  #noteValues(commit: Commit): void {
    this.#changed = this.#changed.filter(
      ({ pattern, tables }) => pattern === commit.pattern || !erasesFrom({ type: 'commit', commit }, tables),
    );
    const twin = this.#changes.take(commit, this.#trapped !== null);
    if (twin !== null && listErasures(twin).length > 0)
      this.#changed.push({ pattern: commit.pattern, tables: new WrittenTables([commit]) });
  }

  #isFollowed(commit: Commit): boolean {
    if (this.snapshots.length < this.#allowedSnapshots) return true;
    if (this.#changed.some(({ tables }) => tables.overlaps(commit))) return true;
    return !this.#isTrappedErased && this.#trapped?.tables.overlaps(commit) === true;
  }
}

/** SQL can reach tables that it does not name. But a fixture that empties one table after the other needs only one snapshot. */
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
