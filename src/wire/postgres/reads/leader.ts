/**
 * Watches a PostgreSQL session at the leader for the check for stale reads, which needs two things from it:
 *
 * - Each read, because it may be the program's retry of a read that was stale at a replica.
 * - The writes of its open transaction. After `begin; insert into orders …`, no replica can see the new row, so a read of
 *   `orders` there gets a warning. To learn the tables, the proxy injects a query after each new kind of write.
 */
import type { Commit } from '../../../model/commit.ts';
import type { OpenTransaction } from '../../reads/read.ts';
import type { PgExchange, PgSteps } from '../exchange.ts';
import { askForPgCommit } from '../question.ts';
import type { PgRequest } from '../requests.ts';
import type { PgStatement } from '../statements.ts';
import { mayPgWrite, type PgTransaction } from '../transaction.ts';
import { identifyPgRead } from './naming.ts';

const maxPatterns = 1000;

export class PgLeaderProbe implements OpenTransaction {
  readonly #exchange: PgExchange;
  /** The writes that the server last reported, and their transaction. */
  #lastAsked: { readonly transaction: PgTransaction | null; readonly commit: Commit } | null = null;
  /** The patterns of the transaction's writes. Their repeats need no new query. */
  readonly #knownPatterns = new Set<string>();
  #mustAsk = false;
  /** When the session last sent a request, and last wrote. The check's count of findings serves as the clock. */
  #sentAt = 0;
  #wroteAt = 0;

  constructor(exchange: PgExchange) {
    this.#exchange = exchange;
  }

  get written(): Commit | null {
    const { isOver, session } = this.#exchange;
    return !isOver && session.status === 'T' && this.#lastAsked?.transaction === session.transaction
      ? this.#lastAsked.commit
      : null;
  }

  /** Whether the statement may change the set of written tables: a new kind of write, or ROLLBACK TO. */
  mayChangeWrites(statement: PgStatement): boolean {
    const { kind, words, wording } = statement;
    return kind === 'savepoint'
      ? words[0] === 'rollback'
      : isWrite(statement) && (this.written === null || !this.#knownPatterns.has(wording.pattern));
  }

  /** All requests of a pipeline count as sent with its first. */
  noteMessage(): void {
    const { host, session } = this.#exchange;
    if (session.requests.first === undefined) this.#sentAt = host.reads?.countFindings() ?? 0;
  }

  /** The server has run the statement. `rows` is the digest of its result; null if it is no read. */
  noteRun(statement: PgStatement, request: PgRequest, rows: number | null): void {
    const { host, session } = this.#exchange;
    if (session.transaction === null) this.#mustAsk = false;
    if (rows !== null)
      host.reads?.noteLeaderRead({
        identify: () => identifyPgRead(statement, request, session),
        rows,
        sentAt: this.#sentAt,
        wroteAt: this.#wroteAt,
        written: this.#mustAsk ? 'unknown' : this.written,
      });

    if (isWrite(statement)) this.#wroteAt = host.reads?.countFindings() ?? 0;
    if (!this.mayChangeWrites(statement)) return;
    this.#mustAsk = true;
    if (this.written === null || statement.kind === 'savepoint' || this.#knownPatterns.size >= maxPatterns)
      this.#knownPatterns.clear();
    this.#knownPatterns.add(statement.wording.pattern);
  }

  /** Asks for the written tables if they may have changed. Call it before the client's reply. True: the server needs a Sync. */
  *askForWrites(): PgSteps<boolean> {
    const { host, session } = this.#exchange;
    if (!this.#mustAsk || session.status !== 'T' || host.reads === undefined) return false;
    this.#mustAsk = false;
    const commit = yield* askForPgCommit(this.#exchange);
    this.#lastAsked =
      commit === null || commit === 'failed' ? null : { transaction: session.transaction, commit };
    host.reads?.noteTransaction(this);
    return true;
  }
}

function isWrite(statement: PgStatement): boolean {
  return /^(?:data|procedure)$/.test(statement.kind) && mayPgWrite(statement);
}
