/**
 * Makes SQL's functions for time and random numbers repeatable. A request has one time and one seed, and these replacements
 * of SQLite's functions use nothing else. So `SELECT random(), datetime('now')` gives the same result wherever it runs with
 * the same two values. That also covers triggers and the defaults of columns, which a rewrite of the text would miss.
 */
import { DatabaseSync, type SQLInputValue, type StatementSync } from 'node:sqlite';
import { createRng, type Rng } from '../../../lib/rng.ts';
import type { ReplacedValues } from '../../../replication/log/entry.ts';
import { maxValueBytes } from '../../../replication/requests/limits.ts';
import { SqlRefusal } from './refusal.ts';

export type RequestValues = Pick<ReplacedValues, 'wall' | 'seed'>;

/** For each function of SQLite that can read the clock, the index of its first time argument. */
const timeArguments = { date: 0, time: 0, datetime: 0, julianday: 0, unixepoch: 0, strftime: 1, timediff: 0 };
/** The functions without arguments that read the clock, and the function of SQLite that formats each result. */
const clockNames = {
  current_timestamp: 'datetime',
  current_date: 'date',
  current_time: 'time',
  now: 'datetime',
};

export class SqlFunctions {
  /** The functions whose result has depended on the values of the request, or on the node. */
  readonly used = new Set<string>();
  #values: RequestValues = { wall: 0, seed: '' };
  #rng: Rng | null = null;

  constructor(sql: DatabaseSync, node: string) {
    const options = { useBigIntArguments: true };
    for (const name of ['random', 'rand'])
      sql.function(name, options, () => this.#drawBytes(name, 8).readBigInt64BE());
    sql.function('randomblob', options, (size) =>
      this.#drawBytes('randomblob', Math.trunc(Number(size)) || 1),
    );
    for (const [name, timeIndex] of Object.entries(timeArguments)) {
      // SQLite keeps its own functions from reading the clock for an index or a generated column. These cannot tell
      // where they are called, so they do not count as deterministic, and SQLite refuses them there.
      sql.function(name, { ...options, varargs: true }, (...args) => {
        // A call without a time, such as `date()`, means now.
        const values = args.length === timeIndex ? [...args, 'now'] : args;
        return callBuiltin(
          name,
          values.flatMap((value, i) => this.#replaceNow(name, value, i - timeIndex)),
        );
      });
    }
    for (const [name, builtin] of Object.entries(clockNames))
      sql.function(name, () => callBuiltin(builtin, this.#replaceNow(name, 'now', 0)));
    sql.function('node_name', () => {
      this.used.add('node_name');
      return node;
    });
  }

  begin(values: RequestValues): void {
    this.#values = values;
    this.#rng = null;
    this.used.clear();
  }

  #drawBytes(name: string, size: number): Buffer {
    if (size > maxValueBytes) throw new SqlRefusal('sql-error', 'string or blob too big');
    this.used.add(name);
    this.#rng ??= createRng(this.#values.seed);
    const bytes = Buffer.alloc(Math.max(size, 1));
    for (let i = 0; i < bytes.length; i += 1) bytes[i] = this.#rng.below(256);
    return bytes;
  }

  /**
   * Replaces an argument that means "now" by the time of the request. `index` is 0 for the time argument. There, `subsec`
   * also means now, with fractions of a second, so it becomes the time and the modifier `subsec`.
   */
  #replaceNow(name: string, value: SQLInputValue, index: number): readonly SQLInputValue[] {
    const isTime = index === 0 || (index === 1 && name === 'timediff');
    // SQLite reads a blob as text, and stops at a NUL.
    const text = value instanceof Uint8Array ? Buffer.from(value).toString() : value;
    if (!isTime || typeof text !== 'string') return [value];
    const word = /^(now|subsec|subsecond)(?:$|\0)/i.exec(text)?.[1];
    if (word === undefined) return [value];

    this.used.add(name);
    const now = new Date(this.#values.wall).toISOString();
    return word.length === 'now'.length || name === 'timediff' ? [now] : [now, word];
  }
}

/** A connection on which SQLite's own functions are not replaced. */
let calculator: DatabaseSync | null = null;
const builtins = new Map<string, StatementSync>();

function callBuiltin(name: string, values: readonly SQLInputValue[]): SQLInputValue {
  const text = `select ${name}(${values.map(() => '?').join()})`;
  const statement = builtins.getOrInsertComputed(text, prepareBuiltin);
  statement.setReadBigInts(true);
  return Object.values(statement.get(...values)!)[0]!;
}

function prepareBuiltin(text: string): StatementSync {
  calculator ??= new DatabaseSync(':memory:');
  return calculator.prepare(text);
}
