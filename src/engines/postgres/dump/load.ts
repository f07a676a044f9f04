/**
 * Runs SQL files and dumps on a PostgreSQL cluster, for `--init` and `sql --file`.
 * Under streaming replication, only the leader gets the statements. Logical replication copies no DDL, so there
 * `CREATE TABLE t …` runs on each subscriber and then on the leader, while `INSERT INTO t …` runs only on the leader.
 * The patterns match a statement's `outline`: its first words, in lower case and without comments.
 */
import pg from 'pg';
import { DumpError, type Dump, type DumpTarget } from '../../../cluster/init/dumps/contract.ts';
import { batchStatements } from '../../../cluster/init/dumps/batch.ts';
import {
  describeOtherDatabase,
  describeSecondAttempt,
  refuseOpenTransaction,
} from '../../../cluster/init/dumps/sentences.ts';
import { editEnd, matchesStatement } from '../../../cluster/init/dumps/text.ts';
import { pollUntil } from '../../../cluster/os/poll.ts';
import { useAndClose } from '../../../cluster/servers/drivers/closing.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import { quotePgText } from '../connection.ts';
import { PgDumpError, PgDumpSession } from './session.ts';
import type { PgDumpStatement } from './split.ts';
import { needsEarlierCommit, writesPgRows } from './transactions.ts';

export interface PgDump extends Dump {
  listStatements(): Iterable<PgDumpStatement>;
  /** pg_dump has written it. */
  readonly isDump: boolean;
  /**
   * Whether replab puts BEGIN and COMMIT around the file. `needed`: a statement such as SET LOCAL works only so. `wanted`:
   * the file's migration tool would. `allowed`: only after a deferred constraint has failed.
   */
  readonly transaction: 'needed' | 'wanted' | 'allowed' | 'never';
  readonly resetsSession: boolean;
}

export function loadPgDumps(dumps: Iterable<PgDump>, target: DumpTarget): Promise<void> {
  return useAndClose(new PgDumpLoad(target), target.signal, (load) => load.run(dumps));
}

/** The statements with which a dump of `pg_dump --clean` begins. They may fail, because their objects need not exist. */
const cleaningStatement = /^(?:drop |alter .* drop |select pg_catalog\.lo_unlink|create or replace view )/;

/** The statements from the file offset `from` on, between BEGIN and COMMIT. */
function* wrapStatements(dump: PgDump, from: number): Generator<PgDumpStatement> {
  let last = from;
  yield { at: from, text: 'begin', outline: 'begin' };
  for (const statement of dump.listStatements()) {
    last = statement.at;
    if (last >= from) yield statement;
  }
  yield { at: from === 0 ? last : from, text: 'commit', outline: 'commit' };
}

class PgDumpLoad {
  readonly #target: DumpTarget;
  readonly #leader: PgDumpSession;
  #subscribers: readonly PgDumpSession[] = [];
  /** Logical replication copies the rows of the current database. */
  #isPublished = false;
  /** The leader has written rows that the subscribers may not have yet. */
  #hasRowsUnderWay = false;
  /** The rows that the current file has changed. */
  #changed = 0;

  constructor(target: DumpTarget) {
    this.#target = target;
    this.#leader = new PgDumpSession(target, target.node);
  }

  async run(dumps: Iterable<PgDump>): Promise<void> {
    const leader = this.#leader;
    await this.#connect(leader.defaultDatabase);
    for (const dump of dumps) await this.#runFile(dump);
    if (leader.createdRoles.size > 0)
      this.#target.warn(
        `replab has created the roles that the file names, without a login: ${joinWithAnd([...leader.createdRoles])}.`,
      );
  }

  /** A file that fails because it ran as one transaction, or because it did not, gets a second attempt the other way. */
  async #runFile(dump: PgDump): Promise<void> {
    const { transaction, isDump } = dump;
    if (dump.resetsSession) await this.#runInternal('reset role', 'reset search_path');
    // Inside a transaction, rows cannot reach the subscribers before the next change of the schema.
    const addsTransaction =
      transaction === 'needed' || (transaction === 'wanted' && this.#subscribers.length === 0);
    this.#changed = 0;
    try {
      await this.#runStatements(addsTransaction ? wrapStatements(dump, 0) : dump.listStatements(), isDump);
    } catch (error) {
      if (!(error instanceof PgDumpError) || transaction === 'never') throw error;
      const { code = '', message } = error.cause;
      const mayRetry = addsTransaction
        ? needsEarlierCommit.includes(code)
        : await this.#isDeferred(error.cause);
      if (!mayRetry) throw error;
      if (dump.drawsValues === true) this.#target.warn(describeSecondAttempt(message));

      if (addsTransaction) {
        this.#changed = 0;
        // A prepared statement outlasts a rollback.
        await this.#runInternal('rollback', 'deallocate all');
        await this.#runStatements(dump.listStatements(), isDump);
      } else {
        // The statements before the failed one are committed.
        await this.#runStatements(wrapStatements(dump, error.statementAt), isDump);
      }
    }
    this.#target.countRows(this.#changed);
  }

  async #runInternal(...texts: readonly string[]): Promise<void> {
    await this.#runStatements(
      texts.map((text) => ({ at: 0, text, outline: text })),
      false,
    );
  }

  /** Whether the error comes from a constraint that later statements of the same transaction could satisfy. */
  async #isDeferred({ constraint }: pg.DatabaseError): Promise<boolean> {
    if (constraint === undefined) return false;
    const found = await this.#leader.connection!.query(
      `select from pg_catalog.pg_constraint where condeferred and conname = ${quotePgText(constraint)}`,
    );
    return found.length > 0;
  }

  async #runStatements(statements: Iterable<PgDumpStatement>, isDump: boolean): Promise<void> {
    const target = this.#target;
    const leader = this.#leader;
    const isBatchable = ({ outline }: PgDumpStatement): boolean =>
      /^insert\b(?! into \S*replab_kv)/.test(outline);
    let hasCreated = false;
    let lastAt = 0;
    for (const batch of batchStatements(statements, isBatchable)) {
      const { at, outline, database, copiesOut = false } = batch[0]!;
      lastAt = batch.at(-1)!.at;
      target.advance(at);
      if (database !== undefined) {
        await this.#switchTo(database, at);
        hasCreated = false;
        continue;
      }

      const isCleaning: boolean = isDump && !hasCreated && cleaningStatement.test(outline);
      hasCreated ||= !isCleaning && outline.startsWith('create ');
      if (this.#subscribers.length > 0) await this.#runAtSubscribers(batch, outline, isCleaning);
      // A batch is one transaction, so now() would give all its rows the same time. That is harmless for the output of
      // pg_dump, which has only literal values.
      const mayJoin = batch.length === 1 || isDump || leader.isInTransaction;
      const rows = await (mayJoin ? leader.run(batch, isCleaning) : leader.commitEach(batch));
      if (!copiesOut) this.#changed += rows;
    }
    if (leader.isInTransaction) throw refuseOpenTransaction(lastAt);
  }

  close(): void {
    for (const { connection } of [this.#leader, ...this.#subscribers]) {
      if (this.#target.signal.aborted) connection?.close();
      else connection?.quit();
    }
  }

  async #switchTo(database: string, at: number): Promise<void> {
    const { defaultDatabase, isInTransaction } = this.#leader;
    if (isInTransaction) throw new DumpError(at, '\\connect would roll the open transaction back');
    await this.#connect(database).catch((error: unknown) => {
      throw error instanceof pg.DatabaseError ? new DumpError(at, error.message) : error;
    });
    if ([defaultDatabase, 'postgres', 'template1'].includes(database)) return;
    this.#target.warn(describeOtherDatabase(database, defaultDatabase));
    if (this.#subscribers.length > 0)
      this.#target.warn(
        `Each node has loaded ${database}, but logical replication copies only the changes of ${defaultDatabase}.`,
      );
  }

  async #connect(database: string): Promise<void> {
    await this.#leader.connect(database);
    const found = await this.#leader.connection!.query(
      "select from pg_event_trigger where evtname = 'replab_after_ddl'",
    );
    this.#isPublished = found.length > 0;
    if (this.#isPublished && this.#subscribers.length === 0)
      this.#subscribers = this.#target.others.map((node) => new PgDumpSession(this.#target, node));
    for (const subscriber of this.#subscribers) await subscriber.connect(database);
  }

  /** Runs a statement on the subscribers, unless it only writes rows, which logical replication brings to them. */
  async #runAtSubscribers(
    batch: readonly PgDumpStatement[],
    outline: string,
    isCleaning: boolean,
  ): Promise<void> {
    const first = batch[0]!;
    let statements = batch;
    if (this.#isPublished) {
      const onlyWritesRows = /^do\b/.test(outline)
        ? !matchesStatement(first, /\b(?:create|alter|drop|grant|revoke)\s/i)
        : writesPgRows.test(outline);
      if (onlyWritesRows) {
        this.#hasRowsUnderWay = true;
        return;
      }
      if (/^(?:alter|drop|refresh|create (?:unique|materialized))\b/.test(outline)) await this.#awaitRows();
      // The rows of CREATE TABLE AS come from the publisher, so a subscriber creates the table empty.
      if (/^create table \S+ (?:\([^()]*\) )?as\b/.test(outline)) {
        statements = [
          editEnd(first, (end) => `${end.replace(/\bwith\s+(?:no\s+)?data\s*$/i, '')}\nwith no data`),
        ];
        this.#hasRowsUnderWay = true;
      }
    }
    await Promise.all(this.#subscribers.map((subscriber) => subscriber.run(statements, isCleaning)));
  }

  /** Waits until the subscribers have all rows, because rows must arrive under the schema in which they were written. */
  async #awaitRows(): Promise<void> {
    const { connection, defaultDatabase, isInTransaction } = this.#leader;
    if (!this.#hasRowsUnderWay || isInTransaction) return;
    await connection!.visit(defaultDatabase, async (admin) => {
      const [end] = await admin.query('select pg_current_wal_flush_lsn() as lsn');
      const behind = `select from pg_replication_slots left join pg_stat_replication on pid = active_pid
        where slot_name ~ '^to_n' and greatest(confirmed_flush_lsn, replay_lsn) < '${end!['lsn']}'`;
      const hasArrived = async (): Promise<boolean> => {
        if (this.#subscribers.some((subscriber) => !subscriber.connection!.isOpen))
          throw new Error('a subscriber has closed it');
        return (await admin.query(behind)).length === 0;
      };
      await pollUntil(hasArrived, { pauseMs: 20, signal: this.#target.signal });
    });
    this.#hasRowsUnderWay = false;
  }
}
