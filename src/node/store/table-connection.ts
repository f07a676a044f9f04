/**
 * A connection to a database that can have users' tables, whose rowids have 64 bits. Each `run` of node:sqlite returns
 * the connection's last inserted rowid, and throws if that is too large for a number, although the statement has run.
 * So after `insert into t (id) values (9007199254740993)`, even a later COMMIT would seem to fail.
 */
import { DatabaseSync, type StatementSync } from 'node:sqlite';

export class TableConnection extends DatabaseSync {
  /** The statement's `run` gives `lastInsertRowid` as a bigint, and `changes` as a number. */
  override prepare(...args: Parameters<DatabaseSync['prepare']>): StatementSync {
    const statement = super.prepare(...args);
    const run = statement.run.bind(statement);
    statement.run = (...params: unknown[]) => {
      statement.setReadBigInts(true);
      const { changes, lastInsertRowid } = run(...(params as Parameters<typeof run>));
      return { changes: Number(changes), lastInsertRowid };
    };
    return statement;
  }
}
