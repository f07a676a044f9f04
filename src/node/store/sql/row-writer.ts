/**
 * Applies the row changes of log entries to one table. For the change from (1, 'Ann') to (1, 'Bob'), it finds the row by its
 * rowid or key, checks that the row still is (1, 'Ann'), and updates it. If the row differs or is missing, it throws.
 */
import type { DatabaseSync, SQLInputValue, StatementSync } from 'node:sqlite';
import type { ColumnValue, Row, RowChange } from '../../../replication/log/entry.ts';
import { describeMisfit } from '../../../replication/store/rows.ts';
import { quoteName } from '../../../replication/sql/statements.ts';
import type { ReplicatedTable } from './catalog.ts';
import { bindValue, iterateValues, rowOfValues } from './column-values.ts';
import { SqlRefusal } from './refusal.ts';

/** A table without a key is searched by its first columns, because an expression has a limited depth. */
const searchedColumns = 32;

export class RowWriter {
  readonly #table: ReplicatedTable;
  readonly #searched: readonly string[];
  readonly #find: StatementSync;
  readonly #insert: StatementSync;
  readonly #update: StatementSync;
  readonly #delete: StatementSync;

  constructor(sql: DatabaseSync, table: ReplicatedTable) {
    const { key, columns, rowid, copiesRowids } = table;
    const name = `main.${quoteName(table.name)}`;
    const names = columns.map(quoteName);
    const written = copiesRowids ? [...names, rowid!] : names;
    // The columns that identify a row once it is found: its rowid, or its key in a table without one.
    const locator = rowid === null ? key.map(quoteName) : [rowid];
    const match = (list: readonly string[]): string => list.map((column) => `${column} is ?`).join(' and ');
    const select = `select ${[...names, ...locator].join()} from ${name} where`;
    this.#table = table;
    this.#searched = key.length > 0 ? key : columns.slice(0, searchedColumns);
    this.#find = sql.prepare(`${select} ${match(copiesRowids ? locator : this.#searched.map(quoteName))}`);
    // OR ABORT overrules the conflict clauses of the table, which would hide that a change does not apply.
    this.#insert = sql.prepare(
      `insert or abort into ${name} (${written.join()}) values (${written.map(() => '?').join()})`,
    );
    this.#update = sql.prepare(
      `update or abort ${name} set ${written.map((column) => `${column} = ?`).join()} where ${match(locator)}`,
    );
    this.#delete = sql.prepare(`delete from ${name} where ${match(locator)}`);
  }

  write(change: RowChange): void {
    const { old, new: newRow } = change;
    const [oldRowid, newRowid] = change.rowids ?? [null, null];
    if (old === null) return void this.#insert.run(...this.#bindRow(newRow!, bindValue(newRowid)));

    const wanted = this.#table.copiesRowids
      ? [oldRowid]
      : this.#searched.map((column) => (Object.hasOwn(old, column) ? old[column]! : null));
    const locator = this.#findLocator(old, wanted);
    if (locator === null) throw new SqlRefusal('sql-error', describeMisfit(change, this.#table.key));
    if (newRow === null) this.#delete.run(...locator);
    else this.#update.run(...this.#bindRow(newRow, bindValue(newRowid)), ...locator);
  }

  #bindRow(row: Row, rowid: SQLInputValue): readonly SQLInputValue[] {
    const { name, columns, copiesRowids } = this.#table;
    if (Object.keys(row).length !== columns.length || !columns.every((column) => Object.hasOwn(row, column)))
      throw new SqlRefusal('sql-error', `the table ${name} has other columns than the row`);
    return [...columns.map((column) => bindValue(row[column]!)), ...(copiesRowids ? [rowid] : [])];
  }

  /** SQLite finds the candidates. It regards 1 and 1.0 as equal, and with NOCASE also `a` and `A`, so this compares again. */
  #findLocator(old: Row, params: readonly ColumnValue[]): readonly SQLInputValue[] | null {
    const { columns } = this.#table;
    for (const values of iterateValues(this.#find, params)) {
      const row = rowOfValues(columns, values);
      const isSame = Object.entries(old).every(
        ([name, value]) => JSON.stringify(row[name]) === JSON.stringify(value),
      );
      if (isSame) return values.slice(columns.length);
    }
    return null;
  }
}
