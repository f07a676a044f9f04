/**
 * Change data capture: finds the rows that statements change in the users' tables. Each table gets TEMP triggers, so an
 * UPDATE of (1, 'Ann') to (1, 'Bob') reports the table with the old row and the new one. SQLite runs these triggers before
 * the users' own, so the changes are in order.
 *
 * For a trigger log they insert each change into a table, as the triggers of Slony and Bucardo do. Otherwise they call a
 * JavaScript function, in place of a hook in the storage engine, which node:sqlite does not have.
 */
import type { DatabaseSync, SQLOutputValue } from 'node:sqlite';
import type { ColumnValue, Row, RowChange } from '../../../replication/log/entry.ts';
import { quoteName } from '../../../replication/sql/statements.ts';
import type { ReplicatedTable } from './catalog.ts';
import { columnValueOf, iterateValues, rowOfValues } from './column-values.ts';

export const changeTableSchema =
  'create table replab_change (id integer primary key, source integer not null, old text, new text)';

/** A trigger passes the table's index, the rowid and all columns to one function, and SQLite allows 1000 arguments. */
export const maxColumns = 998;

/** A row before or after a change. Null before an insert, and after a deletion. */
type RowImage = readonly [rowid: ColumnValue, row: Row] | null;

export type ChangeListener = (change: RowChange, table: ReplicatedTable) => void;

export class TableCapture {
  readonly #sql: DatabaseSync;
  readonly #hasChangeTable: boolean;
  /** The tables that have triggers; null if that is not known. */
  #tables: readonly ReplicatedTable[] | null = null;
  #listener: ChangeListener | null = null;
  /** The id of the last row that was read from the change table. */
  #lastChange = 0;

  constructor(sql: DatabaseSync, hasChangeTable: boolean) {
    this.#sql = sql;
    this.#hasChangeTable = hasChangeTable;
    const options = { varargs: true, useBigIntArguments: true };
    // The triggers pass the index of their table in `#tables`, and then the rowid and the columns if there is a row.
    const imageOf = (tableIndex: SQLOutputValue, [rowid, ...values]: readonly SQLOutputValue[]): RowImage =>
      rowid === undefined
        ? null
        : [columnValueOf(rowid), rowOfValues(this.#tables![Number(tableIndex)]!.columns, values)];
    // The old and the new row need two calls, because together they could have too many arguments.
    let old: RowImage = null;
    sql.function('replab_json', options, (tableIndex, ...values) =>
      JSON.stringify(imageOf(tableIndex, values)),
    );
    sql.function('replab_old', options, (tableIndex, ...values) => {
      old = imageOf(tableIndex, values);
      return null;
    });
    sql.function('replab_new', options, (tableIndex, ...values) => {
      this.#report(tableIndex, old, imageOf(tableIndex, values));
      return null;
    });
  }

  /** Tells the listener each row that `work` changes in these tables. */
  during<T>(tables: readonly ReplicatedTable[], listener: ChangeListener, work: () => T): T {
    if (tables !== this.#tables) {
      this.dropTriggers();
      for (const [tableIndex, table] of tables.entries()) this.#createTriggers(tableIndex, table);
      this.#tables = tables;
    }
    this.#listener = listener;
    const done = work();
    if (this.#hasChangeTable) this.#readChangeTable();
    return done;
  }

  /** Call it at the end of a request, and not earlier: a later statement may ask for `changes()`. */
  emptyChangeTable(): void {
    if (this.#lastChange > 0) this.#sql.exec('delete from replab_change');
    this.#lastChange = 0;
  }

  /** Call it after a rollback. */
  forgetChanges(): void {
    this.#lastChange = 0;
  }

  /** Call it before the schema changes, because SQLite drops no column that a trigger names. */
  dropTriggers(): void {
    this.#tables = null;
    const triggers = this.#sql
      .prepare(`select name from temp.sqlite_schema where name glob 'replab_row_*'`)
      .all();
    for (const { name } of triggers) this.#sql.exec(`drop trigger temp.${name as string}`);
  }

  #createTriggers(tableIndex: number, { name, columns, rowid, copiesRowids }: ReplicatedTable): void {
    for (const event of ['insert', 'update', 'delete'] as const) {
      const has = { old: event !== 'insert', new: event !== 'delete' };
      const listValues = (side: 'old' | 'new'): readonly string[] => [
        copiesRowids ? `${side}.${rowid}` : 'null',
        ...columns.map((column) => `${side}.${quoteName(column)}`),
      ];
      const call = (method: string, side: 'old' | 'new'): string =>
        `${method}(${[tableIndex, ...(has[side] ? listValues(side) : [])].join()})`;
      const old = has.old ? call('replab_json', 'old') : 'null';
      const now = has.new ? call('replab_json', 'new') : 'null';
      const body = this.#hasChangeTable
        ? `insert into replab_change (source, old, new) select ${tableIndex}, ${old}, ${now} where ${old} is not ${now}`
        : `select ${call('replab_old', 'old')}; select ${call('replab_new', 'new')}`;
      this.#sql.exec(
        `create temp trigger replab_row_${tableIndex}_${event} after ${event} on main.${quoteName(name)} begin ${body}; end`,
      );
    }
  }

  #readChangeTable(): void {
    const parse = (text: SQLOutputValue): RowImage => JSON.parse(String(text)) as RowImage;
    const select = this.#sql.prepare(
      'select id, source, old, new from replab_change where id > ? order by id',
    );
    for (const [id, tableIndex, old, now] of iterateValues(select, [this.#lastChange])) {
      this.#lastChange = Number(id);
      this.#report(tableIndex!, parse(old!), parse(now!));
    }
  }

  #report(tableIndex: SQLOutputValue, old: RowImage, now: RowImage): void {
    const table = this.#tables![Number(tableIndex)]!;
    const [oldRowid, oldRow] = old ?? [null, null];
    const [newRowid, newRow] = now ?? [null, null];
    const change = { table: table.name, old: oldRow, new: newRow };
    this.#listener!(table.copiesRowids ? { ...change, rowids: [oldRowid, newRowid] } : change, table);
  }
}
