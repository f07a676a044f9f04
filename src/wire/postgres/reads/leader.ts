import type { Commit } from '../../../model/commit.ts';
import type { OpenTransaction } from '../../reads/read.ts';
import type { PgExchange, PgSteps } from '../exchange.ts';
import { askForPgCommit } from '../question.ts';
import type { PgRequest } from '../requests.ts';
import type { PgStatement } from '../statements.ts';
import { mayPgWrite, type PgTransaction } from '../transaction.ts';
import { identifyPgRead } from './naming.ts';

const maxPatterns = 1000;

/** Tells the check for stale reads what a session at the leader reads, and what its open transaction has written. */
export class PgLeaderProbe implements OpenTransaction {
  readonly #exchange: PgExchange;
  #asked: { readonly transaction: PgTransaction | null; readonly commit: Commit } | null = null;
  /** The patterns of the transaction's writes. Their repeats need no new question. */
  readonly #known = new Set<string>();
  #owesQuestion = false;
  /** Both are values of `ReadWatch.countFindings`. */
  #sentAt = 0;
  #wroteAt = 0;

  constructor(exchange: PgExchange) {
    this.#exchange = exchange;
  }

  get written(): Commit | null {
    const { isOver, session } = this.#exchange;
    return !isOver && session.status === 'T' && this.#asked?.transaction === session.transaction
      ? this.#asked.commit
      : null;
  }

  /** Whether the statement may change the tables that the transaction has written. */
  isNews(statement: PgStatement): boolean {
    const { kind, words, wording } = statement;
    return kind === 'savepoint'
      ? words[0] === 'rollback'
      : isWrite(statement) && (this.written === null || !this.#known.has(wording.pattern));
  }

  /** All requests of a pipeline count as sent with its first. */
  noteMessage(): void {
    const { host, session } = this.#exchange;
    if (session.requests.first === undefined) this.#sentAt = host.reads?.countFindings() ?? 0;
  }

  /** The server has run the statement. `rows` is the digest of its answer; null if it is no read. */
  noteRun(statement: PgStatement, request: PgRequest, rows: number | null): void {
    const { host, session } = this.#exchange;
    if (session.transaction === null) this.#owesQuestion = false;
    if (rows !== null)
      host.reads?.noteLeaderRead({
        identify: () => identifyPgRead(statement, request, session),
        rows,
        sentAt: this.#sentAt,
        wroteAt: this.#wroteAt,
        written: this.#owesQuestion ? 'unknown' : this.written,
      });
    if (isWrite(statement)) this.#wroteAt = host.reads?.countFindings() ?? 0;
    if (!this.isNews(statement)) return;
    this.#owesQuestion = true;
    if (this.written === null || statement.kind === 'savepoint' || this.#known.size >= maxPatterns)
      this.#known.clear();
    this.#known.add(statement.wording.pattern);
  }

  /** Call this before the client hears that its request is done. True: the server needs a Sync. */
  *askForWrites(): PgSteps<boolean> {
    const { host, session } = this.#exchange;
    if (!this.#owesQuestion || session.status !== 'T' || host.reads === undefined) return false;
    this.#owesQuestion = false;
    const commit = yield* askForPgCommit(this.#exchange);
    this.#asked =
      commit === null || commit === 'failed' ? null : { transaction: session.transaction, commit };
    host.reads?.noteTransaction(this);
    return true;
  }
}

function isWrite(statement: PgStatement): boolean {
  return /^(?:data|procedure)$/.test(statement.kind) && mayPgWrite(statement);
}
