import type pg from 'pg';
import type { Endpoint } from '../../../cluster/control/attachment.ts';
import { SerialQueue } from '../../../lib/serial-queue.ts';
import { askForPgTables, namePgTables } from '../../../wire/postgres/question.ts';
import { readPgAnswer } from '../../../wire/postgres/reads/answer.ts';
import { compareAnswers } from '../../../wire/reads/compare-answers.ts';
import { answerTooLong, mostAnswerBytes, type Repeated, type SuspectRead } from '../../../wire/reads/read.ts';
import { PgConnection, quotePgText } from '../connection.ts';

/** An idle connection ends soon, because `DROP DATABASE` waits for it. */
const limitsMs = { statement: 5000, lock: 1000, whole: 20_000, idle: 300 };

/** A query whose rows a policy would filter fails without `row_security`. */
const begin = `begin isolation level read committed read only; set local row_security = off;
  set local statement_timeout = ${limitsMs.statement}; set local lock_timeout = ${limitsMs.lock}`;
const notCopied = /_timeout$|^(?:default_)?transaction_|^(?:row_security|exit_on_error|synchronous_commit)$/;

/** Repeats the suspect reads of replicas at this server. It takes only one of the server's connections. */
export class PgReadRepeater {
  readonly #endpoint: Endpoint;
  readonly #turns = new SerialQueue();
  #open: { readonly key: string; readonly connection: PgConnection } | null = null;
  #timer: NodeJS.Timeout | undefined;

  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint;
  }

  repeat(read: SuspectRead): Promise<Repeated> {
    return this.#turns.run(async () => {
      const connection = await this.#connect(read);
      this.#timer = setTimeout(() => connection.close(), limitsMs.whole);
      try {
        return await compareWithLeader(connection, read);
      } finally {
        // An advisory lock of the session outlasts the rollback.
        await connection.query('discard all').catch(() => connection.close());
        clearTimeout(this.#timer);
        this.#timer = setTimeout(() => this.#quit(), limitsMs.idle).unref();
      }
    });
  }

  close(): void {
    void this.#turns.close();
    this.#open?.connection.close();
  }

  /** A session never forgets the name of a custom setting: its value is then empty, and no longer null. */
  async #connect({ database, settings }: SuspectRead): Promise<PgConnection> {
    clearTimeout(this.#timer);
    const key = JSON.stringify([
      database,
      ...settings.map(([name]) => name).filter((name) => name.includes('.')),
    ]);
    if (this.#open?.key === key && this.#open.connection.isOpen) return this.#open.connection;
    this.#quit();
    const connection = await PgConnection.open(
      { ...this.#endpoint, database },
      AbortSignal.timeout(limitsMs.whole),
    );
    this.#open = { key, connection };
    return connection;
  }

  #quit(): void {
    this.#open?.connection.quit();
    this.#open = null;
  }
}

async function compareWithLeader(connection: PgConnection, read: SuspectRead): Promise<Repeated> {
  const first = await runOnce(connection, read);
  if ('kind' in first) return first;
  const { tables } = first;
  if (read.errorCode !== null) return { kind: 'differs', tables, detail: 'the leader gave no error' };
  const { rows, columns } = readPgAnswer(first.answer);
  const atReplica = readPgAnswer(read.answer).rows;
  if (tables.length === 0 || compareAnswers(atReplica, [rows, rows], columns).kind === 'same')
    return { kind: 'same', tables, hasVaried: false };
  const second = await runOnce(connection, read);
  if ('kind' in second) return second;
  const compared = compareAnswers(atReplica, [rows, readPgAnswer(second.answer).rows], columns);
  return compared.kind === 'unknown' ? compared : { ...compared, tables };
}

/** Each run has its own transaction, so that `now()` shows as a value that varies. */
async function runOnce(
  connection: PgConnection,
  { settings, request, errorCode }: SuspectRead,
): Promise<{ readonly answer: Uint8Array; readonly tables: readonly string[] } | Repeated> {
  const copies = settings
    .filter(([name]) => name.includes('.') || !notCopied.test(name))
    .map(
      ([name, value]) => `pg_catalog.set_config(${quotePgText(name)}, ${quotePgText(value)}, true) is null`,
    );
  try {
    const begun = await connection.send(
      `${begin}; select pg_catalog.pg_is_in_recovery(), ${copies.join(', ')}`,
    );
    if (begun.error !== null) return explainError(begun.error);
    if (begun.results.at(-1)!.rows[0]![0] === 't')
      return { kind: 'unknown', reason: 'the cluster had no leader' };
    const { answer, error } = await connection.sendMessages(request, mostAnswerBytes);
    if (error !== null)
      return error.code === errorCode ? { kind: 'same', tables: [], hasVaried: false } : explainError(error);
    if (answer === null) return { kind: 'unknown', reason: answerTooLong };
    const locks = await connection.send(
      `reset session authorization; reset client_encoding; ${askForPgTables('AccessShareLock')}`,
    );
    return locks.error === null
      ? { answer, tables: namePgTables(locks.results.at(-1)!.rows) }
      : explainError(locks.error);
  } finally {
    if (connection.isOpen) await connection.query('rollback');
  }
}

function explainError({ routine, message }: pg.DatabaseError): Repeated {
  const reason =
    routine === 'check_enable_rls'
      ? 'row-level security filters its rows'
      : `the leader could not repeat it: ${message}`;
  return { kind: 'unknown', reason };
}
