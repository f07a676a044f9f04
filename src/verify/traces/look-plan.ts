import type { Commit } from '../../model/commit.ts';
import type { DataChoice, Dataset } from '../../model/dataset.ts';
import type { TracedStatement } from '../../model/statement-kind.ts';
import { mayHideRows, type TraceStep } from '../../model/trace.ts';
import { WrittenPlaces } from '../../model/written-places.ts';
import { erasesFrom, listErasures } from './erasures.ts';
import { onlyErases, type DataLook, type TracedRun } from './traced-run.ts';
import { ValueChanges } from './value-changes.ts';

/** The program waits during a look, within its own timeouts, and a clean run keeps all its looks. */
const limits = { looks: 500, looksAfterTrap: 4, valuesOfLook: 200_000, values: 1_000_000 };

interface FollowedWrite {
  readonly pattern: string;
  readonly places: WrittenPlaces;
}

/** Follows the trace of a run, and says when to look at its data: before a statement may remove what no look has seen. */
export class LookPlan {
  readonly looks: DataLook[] = [];
  readonly #start: Dataset;
  readonly #changes: ValueChanges;
  readonly #written = new WrittenPlaces();
  #unseen: Commit[] = [];
  #steps = 0;
  #values = 0;
  #allowedLooks: number;
  /** The patterns of the first erasure beyond the allowed looks, and of all writes since. */
  readonly #usedUp = new Set<string>();
  /** It gets looks beyond the allowed number: until its rows are erased, and then before each other kind of erasure. */
  #trapped: FollowedWrite | null = null;
  /** Commits with other values than in the clean runs get further looks too, until their rows are erased. */
  #changed: FollowedWrite[] = [];

  /** Only a run with a trap gets the `clean` runs. */
  constructor(start: Dataset, clean?: readonly TracedRun[]) {
    this.#start = start;
    this.#changes = new ValueChanges(clean ?? []);
    this.#allowedLooks = clean === undefined ? limits.looks : 0;
  }

  /** Takes the next steps, and returns what to read now; null if nothing. */
  follow(steps: readonly TraceStep[]): DataChoice | null {
    this.#steps += steps.length;
    const isWanted = steps.map((step) => this.#take(step)).includes(true);
    if (!isWanted || this.looks.length >= limits.looks || this.#values > limits.values) return null;
    const only: DataChoice = (name) => this.#written.mayHave(name);
    return countValues(this.#start, only) <= limits.valuesOfLook ? only : null;
  }

  add(data: Dataset): void {
    this.looks.push({ at: this.#steps, data });
    // Redis lists all its keys to find the chosen ones.
    this.#values += countValues(data, () => true) + this.#start.keys.length;
    this.#unseen = [];
  }

  #take(step: TraceStep): boolean {
    if (step.type === 'sent')
      return (
        mayHideRows(step.statement) &&
        this.#unseen.some(
          (commit) => this.#isFollowed(commit, step.statement) && endangers(step.statement, commit),
        )
      );
    if (step.type !== 'commit' && step.type !== 'trap') return false;
    const { commit } = step;
    this.#written.add(commit);
    this.#unseen.push(commit);
    if (step.type === 'commit') this.#noteValues(commit);
    if (step.type === 'trap') {
      this.#allowedLooks = limits.looksAfterTrap;
      this.#trapped = { pattern: commit.pattern, places: new WrittenPlaces([commit]) };
    } else if (this.#trapped?.pattern === commit.pattern) this.#trapped.places.add(commit);
    else if (
      this.#trapped !== null &&
      this.looks.length >= this.#allowedLooks &&
      (this.#usedUp.size > 0 || erasesFrom(step, this.#trapped.places))
    )
      for (const { pattern } of commit.writes ?? []) this.#usedUp.add(pattern);
    return false;
  }

  #noteValues(commit: Commit): void {
    this.#changed = this.#changed.filter(
      ({ pattern, places }) => pattern === commit.pattern || !erasesFrom({ type: 'commit', commit }, places),
    );
    const twin = this.#changes.take(commit, this.#trapped !== null);
    if (twin !== null && listErasures(twin).length > 0)
      this.#changed.push({ pattern: commit.pattern, places: new WrittenPlaces([commit]) });
  }

  #isFollowed(commit: Commit, sent: TracedStatement): boolean {
    if (this.looks.length < this.#allowedLooks) return true;
    if (this.#changed.some(({ places }) => places.overlaps(commit))) return true;
    const isNew = this.#usedUp.size === 0 || (sent.kind === 'erase' && !this.#usedUp.has(sent.pattern));
    return isNew && this.#trapped?.places.overlaps(commit) === true;
  }
}

/** SQL can reach tables that it does not name. But a fixture that empties one table after the other needs only one look. */
function endangers(statement: TracedStatement, commit: Commit): boolean {
  if (statement.pattern === commit.pattern) return false;
  const isNarrow =
    statement.keys !== undefined || (onlyErases(commit) && /^(?:delete|truncate) /i.test(statement.pattern));
  return !isNarrow || new WrittenPlaces([commit]).isNamedIn(statement);
}

function countValues({ tables, keys }: Dataset, only: DataChoice): number {
  let values = 0;
  for (const { name, rows, columns } of tables) if (only(name)) values += rows.length * columns.length;
  for (const key of keys) if (only(key.name)) values += ('members' in key ? key.members : key.fields).length;
  return values;
}
