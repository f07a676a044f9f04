import type { DatabaseSync, SQLOutputValue } from 'node:sqlite';
import type { ColumnValue, Row, RowChange } from '../../../replication/log/entry.ts';
import { quoteName } from '../../../replication/sql/statements.ts';
import type { ReplicatedTable } from './catalog.ts';
import { columnValueOf, iterateValues, rowOfValues } from './column-values.ts';

export const changeTableSchema =
  'create table replab_change (id integer primary key, source integer not null, old text, new text)';

/** A trigger passes all columns of a row to one function, and SQLite allows 1000 arguments. */
export const maxColumns = 998;

/** A row before or after a change. */
type Side = readonly [rowid: ColumnValue, row: Row] | null;

export type ChangeListener = (change: RowChange, table: ReplicatedTable) => void;

/**
 * Finds the rows that statements change in the users' tables, with TEMP triggers. SQLite runs these before the users'
 * own triggers, so the changes are in order.
 *
 * For a trigger log they insert each change into a table, as the triggers of Slony and Bucardo do. Otherwise they call
 * a function, in place of a hook in the storage engine that node:sqlite does not have.
 */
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
    const sideOf = (source: SQLOutputValue, [rowid, ...values]: readonly SQLOutputValue[]): Side =>
      rowid === undefined
        ? null
        : [columnValueOf(rowid), rowOfValues(this.#tables![Number(source)]!.columns, values)];
    let old: Side = null;
    sql.function('replab_json', options, (source, ...values) => JSON.stringify(sideOf(source, values)));
    sql.function('replab_old', options, (source, ...values) => {
      old = sideOf(source, values);
      return null;
    });
    sql.function('replab_new', options, (source, ...values) => {
      this.#report(source, old, sideOf(source, values));
      return null;
    });
  }

  /** Tells the listener each row that `work` changes in these tables. */
  during<T>(tables: readonly ReplicatedTable[], listener: ChangeListener, work: () => T): T {
    if (tables !== this.#tables) {
      this.dropTriggers();
      for (const [source, table] of tables.entries()) this.#createTriggers(source, table);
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

  #createTriggers(source: number, { name, columns, rowid, copiesRowids }: ReplicatedTable): void {
    for (const event of ['insert', 'update', 'delete'] as const) {
      const has = { old: event !== 'insert', new: event !== 'delete' };
      const listValues = (side: 'old' | 'new'): readonly string[] => [
        copiesRowids ? `${side}.${rowid}` : 'null',
        ...columns.map((column) => `${side}.${quoteName(column)}`),
      ];
      const call = (method: string, side: 'old' | 'new'): string =>
        `${method}(${[source, ...(has[side] ? listValues(side) : [])].join()})`;
      const [old, now] = (['old', 'new'] as const).map((side) =>
        has[side] ? call('replab_json', side) : 'null',
      );
      const body = this.#hasChangeTable
        ? `insert into replab_change (source, old, new) select ${source}, ${old}, ${now} where ${old} is not ${now}`
        : `select ${call('replab_old', 'old')}; select ${call('replab_new', 'new')}`;
      this.#sql.exec(
        `create temp trigger replab_row_${source}_${event} after ${event} on main.${quoteName(name)} begin ${body}; end`,
      );
    }
  }

  #readChangeTable(): void {
    const parse = (text: SQLOutputValue): Side => JSON.parse(String(text)) as Side;
    const select = this.#sql.prepare(
      'select id, source, old, new from replab_change where id > ? order by id',
    );
    for (const [id, source, old, now] of iterateValues(select, [this.#lastChange])) {
      this.#lastChange = Number(id);
      this.#report(source!, parse(old!), parse(now!));
    }
  }

  #report(source: SQLOutputValue, old: Side, now: Side): void {
    const table = this.#tables![Number(source)]!;
    const change = { table: table.name, old: old?.[1] ?? null, new: now?.[1] ?? null };
    this.#listener!(
      table.copiesRowids ? { ...change, rowids: [old?.[0] ?? null, now?.[0] ?? null] } : change,
      table,
    );
  }
}
