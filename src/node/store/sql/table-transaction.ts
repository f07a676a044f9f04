/**
 * Changes the users' tables for one request or log entry, and records the effect as *steps* that another node can repeat.
 * `ALTER TABLE t ADD c; UPDATE t SET c = 1` gives the ALTER statement, and then each changed row.
 *
 * It also updates the digest, from the rows that this node has really stored, even on a follower. Under `--publish`, the
 * digest covers only the published tables and columns, so that all nodes can be compared.
 */
import { addHash, hash48, subtractHash, type Hash48 } from '../../../lib/hash.ts';
import type { RowChange } from '../../../replication/log/entry.ts';
import { maxEntryBytes } from '../../../replication/requests/limits.ts';
import { dropOldValues, type LogFormat } from '../../../replication/log/log-kinds.ts';
import { digestAfter, rowHash } from '../../../replication/store/rows.ts';
import { changesSchema, quoteName } from '../../../replication/sql/statements.ts';
import type { StatementResult } from '../../../replication/sql/tables.ts';
import {
  describeObject,
  pausedTriggers,
  readTableRows,
  type Catalog,
  type ReplicatedTable,
} from './catalog.ts';
import { SqlRefusal } from './refusal.ts';
import type { BoundStatement } from './request-rules.ts';
import { RowWriter } from './row-writer.ts';
import type { ChangeListener, TableCapture } from './table-capture.ts';
import type { UserConnection } from './user-connection.ts';

export interface TableParts {
  readonly connection: UserConnection;
  readonly capture: TableCapture;
  readonly format: LogFormat;
}

/** A new catalog has new objects for its tables, so no writer outlives a change of the schema. */
const rowWriters = new WeakMap<ReplicatedTable, RowWriter>();

/** Its methods throw on any error; the caller rolls back. */
export class TableTransaction {
  digest: Hash48;
  readonly steps: (string | RowChange)[] = [];
  readonly #parts: TableParts;
  readonly #keepsSteps: boolean;
  #bytes = 0;

  constructor(parts: TableParts, digest: Hash48, keepsSteps: boolean) {
    this.#parts = parts;
    this.digest = digest;
    this.#keepsSteps = keepsSteps;
  }

  run(statement: BoundStatement): StatementResult {
    const { connection, capture } = this.#parts;
    resumeTriggers(connection);
    if (changesSchema(statement)) return this.#changeSchema(statement);
    return capture.during(connection.catalog.tables, this.#noteChange, () => connection.run(statement));
  }

  /**
   * Applies the rows of an entry. They include the rows that triggers have written, and have passed their CHECK constraints,
   * so neither triggers nor checks run again.
   */
  writeRows(changes: readonly RowChange[]): void {
    const { connection, capture } = this.#parts;
    pauseTriggers(connection);
    connection.setPragma('ignore_check_constraints', true);
    const { tables } = connection.catalog;
    capture.during(tables, this.#noteChange, () => {
      for (const change of changes) {
        const table = tables.find(({ name }) => name === change.table);
        if (table === undefined) throw new SqlRefusal('sql-error', `no such table: ${change.table}`);
        if (!rowWriters.has(table)) rowWriters.set(table, new RowWriter(connection.sql, table));
        rowWriters.get(table)!.write(change);
      }
    });
  }

  readonly #noteChange: ChangeListener = (change, { key }) => {
    this.digest = digestAfter(this.digest, change);
    this.#addStep(this.#parts.format.kind === 'trigger' ? dropOldValues(change, key) : change);
  };

  #addStep(step: string | RowChange): void {
    if (!this.#keepsSteps) return;
    this.#bytes += Buffer.byteLength(JSON.stringify(step));
    if (this.#bytes > maxEntryBytes) throw tooManyChanges();
    this.steps.push(step);
  }

  /** No trigger sees the rows of a table that is created, altered or dropped, so these are read for the digest. */
  #changeSchema(statement: BoundStatement): StatementResult {
    const { connection, capture, format } = this.#parts;
    capture.dropTriggers();
    const before = connection.catalog;

    // `altered` is the table as it was before an ALTER or a DROP. Its rows leave the digest.
    let altered: ReplicatedTable | undefined;
    const result = connection.run(statement, (name) => {
      altered = before.tables.find((table) => table.name === name);
      if (altered !== undefined) this.digest = subtractHash(this.digest, this.#hashRows(altered));
    });

    // `resulting` is the altered or new table afterwards. Its rows enter the digest.
    const after = connection.catalog;
    const isNew = ({ name }: ReplicatedTable): boolean => before.tables.every((table) => table.name !== name);
    const resulting = after.tables.find((table) => table.name === altered?.name || isNew(table));
    this.digest = addHash(subtractHash(this.digest, hashSchema(before)), hashSchema(after));
    if (resulting !== undefined) this.digest = addHash(this.digest, this.#hashRows(resulting));

    // A change of the schema normally travels as its statement. But CREATE TABLE … AS SELECT may give other rows on
    // another node, and under `--publish` the statement may not fit there. Then the definition and the rows travel.
    const isCreated = resulting !== undefined && altered === undefined;
    if (format.publication !== null || isCreated) this.#replaceTable(altered, resulting);
    else if (JSON.stringify(before.objects) !== JSON.stringify(after.objects)) this.#addStep(statement.text);
    return result;
  }

  /** Adds the steps that drop a table and send it again, if its replicated definition has changed. */
  #replaceTable(old: ReplicatedTable | undefined, now: ReplicatedTable | undefined): void {
    if (!this.#keepsSteps || old?.create === now?.create) return;
    if (old !== undefined) this.#addStep(`drop table ${quoteName(old.name)}`);
    if (now === undefined) return;
    this.#addStep(now.create);
    for (const { rowid, row } of readTableRows(this.#parts.connection.sql, now))
      this.#addStep({
        table: now.name,
        old: null,
        new: row,
        ...(now.copiesRowids && { rowids: [null, rowid] }),
      });
  }

  #hashRows(table: ReplicatedTable): Hash48 {
    let sum = 0;
    for (const { row } of readTableRows(this.#parts.connection.sql, table))
      sum = addHash(sum, rowHash(table.name, row));
    return sum;
  }
}

export function tooManyChanges(): SqlRefusal {
  return new SqlRefusal(
    'too-large',
    `The changes of one transaction may take ${maxEntryBytes / 2 ** 20} MiB in the log. Change fewer rows at a time.`,
  );
}

function hashSchema({ tables, others }: Catalog): Hash48 {
  return [...tables, ...others].reduce((sum, object) => addHash(sum, hash48(describeObject(object))), 0);
}

/** node:sqlite cannot switch triggers off, so they wait in a table until the node runs a statement again. */
function pauseTriggers(connection: UserConnection): void {
  const { sql, catalog } = connection;
  const triggers = catalog.objects.filter(({ type, isPaused }) => type === 'trigger' && !isPaused);
  if (triggers.length === 0) return;
  sql.exec(`create table ${pausedTriggers} (type, name, "table", "create")`);
  for (const { type, name, table, create } of triggers) {
    sql.prepare(`insert into ${pausedTriggers} values (?, ?, ?, ?)`).run(type, name, table, create);
    sql.exec(`drop trigger main.${quoteName(name)}`);
  }
  connection.forgetCatalog();
}

function resumeTriggers(connection: UserConnection): void {
  const triggers = connection.catalog.objects.filter(({ isPaused }) => isPaused);
  if (triggers.length === 0) return;
  for (const { create } of triggers) connection.sql.exec(create);
  connection.sql.exec(`drop table ${pausedTriggers}`);
  connection.forgetCatalog();
}
