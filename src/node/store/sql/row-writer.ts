import type { DatabaseSync, SQLInputValue, StatementSync } from 'node:sqlite';
import type { ColumnValue, Row, RowChange } from '../../../replication/log/entry.ts';
import { describeMisfit } from '../../../replication/store/rows.ts';
import { quoteName } from '../../../replication/sql/statements.ts';
import type { ReplicatedTable } from './catalog.ts';
import { bindValue, iterateValues, rowOfValues } from './column-values.ts';
import { SqlRefusal } from './refusal.ts';

/** A table without a key is searched by its first columns, because an expression has a limited depth. */
const searchedColumns = 32;

/** Makes the changes of entries in one table. */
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
    const handle = rowid === null ? key.map(quoteName) : [rowid];
    const match = (list: readonly string[]): string => list.map((one) => `${one} is ?`).join(' and ');
    const select = `select ${[...names, ...handle].join()} from ${name} where`;
    this.#table = table;
    this.#searched = key.length > 0 ? key : columns.slice(0, searchedColumns);
    this.#find = sql.prepare(`${select} ${match(copiesRowids ? handle : this.#searched.map(quoteName))}`);
    // OR ABORT overrules the conflict clauses of the table, which would hide a misfit.
    this.#insert = sql.prepare(
      `insert or abort into ${name} (${written.join()}) values (${written.map(() => '?').join()})`,
    );
    this.#update = sql.prepare(
      `update or abort ${name} set ${written.map((one) => `${one} = ?`).join()} where ${match(handle)}`,
    );
    this.#delete = sql.prepare(`delete from ${name} where ${match(handle)}`);
  }

  /** Throws if the change does not fit. */
  write(change: RowChange): void {
    const { old, new: now, rowids: [oldRowid, newRowid] = [null, null] } = change;
    if (old === null) return void this.#insert.run(...this.#bindRow(now!, bindValue(newRowid)));
    const wanted = this.#table.copiesRowids
      ? [oldRowid]
      : this.#searched.map((column) => (Object.hasOwn(old, column) ? old[column]! : null));
    const handle = this.#findHandle(old, wanted);
    if (handle === null) throw new SqlRefusal('sql-error', describeMisfit(change, this.#table.key));
    if (now === null) this.#delete.run(...handle);
    else this.#update.run(...this.#bindRow(now, bindValue(newRowid)), ...handle);
  }

  #bindRow(row: Row, rowid: SQLInputValue): readonly SQLInputValue[] {
    const { name, columns, copiesRowids } = this.#table;
    if (Object.keys(row).length !== columns.length || !columns.every((column) => Object.hasOwn(row, column)))
      throw new SqlRefusal('sql-error', `the table ${name} has other columns than the row`);
    return [...columns.map((column) => bindValue(row[column]!)), ...(copiesRowids ? [rowid] : [])];
  }

  /** SQLite finds the candidates. It regards 1 and 1.0 as equal, and with NOCASE also `a` and `A`, so this compares again. */
  #findHandle(old: Row, params: readonly ColumnValue[]): readonly SQLInputValue[] | null {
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
