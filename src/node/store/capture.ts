import type { DatabaseSync, SQLOutputValue } from 'node:sqlite';
import type { Row, RowChange, ColumnValue } from '../../replication/entry.ts';
import { digestAfter, growth } from '../../replication/rows.ts';
import type { Head } from '../../replication/store-medium.ts';
import { quoteName } from '../../replication/sql/statements.ts';
import { columnValueOf } from './sql/column-values.ts';

/**
 * Collects the keys that statements change, in order, with all old and new values, and updates the digest. TEMP
 * triggers on the node's own connection call a function for each row. So they also see what the caller of a statement
 * does not know (old values, the effect of conflict clauses), and they do not change the schema in the file.
 */
export interface Capture {
  /** Returns the rows changed since the last call. */
  take(): readonly RowChange[];
  /**
   * Drops the triggers, which are a third of the cost of a statement. Tell `count` each change until `resume`. A pause
   * can last for many turns, because a node rarely changes its role.
   */
  pause(): void;
  resume(): void;
  /** Updates the digest and the number of keys. */
  count(change: RowChange): void;
  /** Tells the listener of each change, also of one that is rolled back later. Returns a function that ends this. */
  watch(listener: Listener): () => void;
  /** Returns a function that discards all later changes. Call that when a savepoint rolls back. */
  mark(): () => void;
  /** Discards all changes. Call it when a transaction has rolled back, which can also undo `pause` and `resume`. */
  reset(): void;
}

export function captureOf(sql: DatabaseSync, head: () => Head): Capture {
  let changes: RowChange[] = [];
  let paused = true;
  const listeners = new Set<Listener>();
  const count = (change: RowChange): void => {
    const now = head();
    now.digest = digestAfter(now.digest, change);
    now.keys += growth(change);
    for (const listener of listeners) listener(change);
  };
  const triggers = triggersOf(sql, 'kv', ['key', 'value'], (change) => {
    count(change);
    changes.push(change);
  });
  const create = triggers.map((trigger) => trigger.create).join(';');
  const drop = triggers.map((trigger) => trigger.drop).join(';');
  const capture: Capture = {
    take() {
      const taken = changes;
      changes = [];
      return taken;
    },
    pause() {
      if (paused) return;
      sql.exec(drop);
      paused = true;
    },
    resume() {
      if (!paused) return;
      sql.exec(create);
      paused = false;
    },
    count,
    watch(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    mark() {
      const { digest, keys } = head();
      const before = changes.length;
      const wasPaused = paused;
      return () => {
        changes.length = before;
        head().digest = digest;
        head().keys = keys;
        paused = wasPaused;
      };
    },
    reset() {
      changes = [];
      paused = true;
      capture.resume();
    },
  };
  capture.resume();
  return capture;
}

interface Trigger {
  readonly create: string;
  readonly drop: string;
}

type Listener = (change: RowChange) => void;

function triggersOf(
  sql: DatabaseSync,
  table: string,
  columns: readonly string[],
  onChange: Listener,
): readonly Trigger[] {
  const width = columns.length;
  // This runs for every changed row. To build entries for `Object.fromEntries` would be half of its cost.
  const rowOf = (values: readonly SQLOutputValue[], from = 0): Row => {
    const row: Record<string, ColumnValue> = {};
    for (let i = 0; i < width; i += 1) row[columns[i]!] = columnValueOf(values[from + i]!);
    return row;
  };
  return [
    triggerOf(sql, 'insert', table, ['new'], columns, (row) =>
      onChange({ table, old: null, new: rowOf(row) }),
    ),
    triggerOf(sql, 'delete', table, ['old'], columns, (row) =>
      onChange({ table, old: rowOf(row), new: null }),
    ),
    triggerOf(sql, 'update', table, ['old', 'new'], columns, (row) =>
      onChange({ table, old: rowOf(row), new: rowOf(row, width) }),
    ),
  ];
}

/** Creates the function that the trigger calls, and returns the SQL for the trigger itself. */
function triggerOf(
  sql: DatabaseSync,
  event: 'insert' | 'update' | 'delete',
  table: string,
  sides: readonly ('old' | 'new')[],
  columns: readonly string[],
  listener: (values: readonly SQLOutputValue[]) => void,
): Trigger {
  const name = quoteName(`replab_${event}_${table}`);
  sql.function(name.slice(1, -1), { varargs: true, useBigIntArguments: true }, (...values) => {
    listener(values);
    return null;
  });
  const values = sides.flatMap((side) => columns.map((column) => `${side}.${quoteName(column)}`));
  return {
    create: `create temp trigger if not exists ${name} after ${event} on main.${quoteName(table)} begin select ${name}(${values.join()}); end`,
    drop: `drop trigger temp.${name}`,
  };
}
