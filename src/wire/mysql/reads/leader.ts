/**
 * Watches a MySQL session at the leader for the check for stale reads, which needs two things from it:
 *
 * - Each read, because it may be the program's retry of a read that was stale at a replica.
 * - The writes of its open transaction. After `begin; insert into orders …`, no replica can see the new row, so a read of
 *   `orders` there gets a warning.
 */
import type { Commit } from '../../../model/commit.ts';
import type { OpenTransaction, ReadName, ReadWatch } from '../../reads/read.ts';
import { findMysqlEffect } from '../effects.ts';
import type { MysqlExchange } from '../exchange.ts';
import type { MysqlStatement } from '../statement.ts';
import { describeMysqlCommit, type MysqlTransaction } from '../transaction.ts';

export class MysqlLeaderProbe implements OpenTransaction {
  readonly #exchange: MysqlExchange;
  #writing: MysqlTransaction | null = null;
  /** Caches the writes of `#writing`. Undefined: they must be computed again. */
  #written: Commit | null | undefined;
  /** When the session last wrote. The check's count of findings serves as the clock. */
  #wroteAt = 0;

  constructor(exchange: MysqlExchange) {
    this.#exchange = exchange;
  }

  get written(): Commit | null {
    const { isOver, session } = this.#exchange;
    if (isOver || session.transaction !== this.#writing) return null;
    if (this.#written === undefined)
      this.#written = describeMysqlCommit({
        transaction: this.#writing,
        last: null,
        findEffect: (statement) => findMysqlEffect(session, statement),
        isTraced: false,
      });
    return this.#written;
  }

  /** The server has run the statement without an error. */
  noteRun(watch: ReadWatch, statement: MysqlStatement): void {
    const { session } = this.#exchange;
    const { transaction, isInTransaction } = session;
    if (statement.kind === 'savepoint') this.#written = undefined;
    if (findMysqlEffect(session, statement) === null) return;
    this.#wroteAt = watch.countFindings();
    if (!isInTransaction) return;
    this.#writing = transaction;
    this.#written = undefined;
    watch.noteTransaction(this);
  }

  /** `rows` is a hash of the result. `sentAt` is on the same clock as `#wroteAt`. */
  noteRead(watch: ReadWatch, name: ReadName, rows: number, sentAt: number): void {
    watch.noteLeaderRead({
      identify: () => name.identify(),
      rows,
      sentAt,
      wroteAt: this.#wroteAt,
      written: this.written,
    });
  }
}
