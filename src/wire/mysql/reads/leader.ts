import type { Commit } from '../../../model/commit.ts';
import type { OpenTransaction, ReadName, ReadWatch } from '../../reads/read.ts';
import { findMysqlEffect } from '../effects.ts';
import type { MysqlExchange } from '../exchange.ts';
import type { MysqlStatement } from '../statement.ts';
import { describeMysqlCommit, type MysqlTransaction } from '../transaction.ts';

/** Tells the check for stale reads what a session at the leader reads, and what its open transaction has written. */
export class MysqlLeaderProbe implements OpenTransaction {
  readonly #exchange: MysqlExchange;
  #writing: MysqlTransaction | null = null;
  /** Undefined until somebody asks for the writes of `#writing`. */
  #written: Commit | null | undefined;
  /** A value of `ReadWatch.countFindings`. */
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
        findEffect: (one) => findMysqlEffect(session, one),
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
    [this.#writing, this.#written] = [transaction, undefined];
    watch.noteTransaction(this);
  }

  /** `rows` and `sentAt` are as in `LeaderRead`. */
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
