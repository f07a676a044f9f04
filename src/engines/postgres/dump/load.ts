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
  /** Whether replab puts BEGIN and COMMIT around the file. With `allowed`, it does so only for a deferred constraint. */
  readonly transaction: 'needed' | 'wanted' | 'allowed' | 'never';
  readonly resetsSession: boolean;
  /** A warning that the file may be cut off. */
  readonly doubt: string | null;
}

export function loadPgDumps(dumps: Iterable<PgDump>, target: DumpTarget): Promise<void> {
  return useAndClose(new PgDumpLoad(target), target.signal, (load) => load.run(dumps));
}

const cleans = /^(?:drop |alter .* drop |select pg_catalog\.lo_unlink|create or replace view )/;

/** The statements from the index `from` on, as one transaction. */
function* wrapStatements(dump: PgDump, from: number): Generator<PgDumpStatement> {
  let last = from;
  yield { at: from, text: 'begin', outline: 'begin' };
  for (const statement of dump.listStatements()) {
    last = statement.at;
    if (last >= from) yield statement;
  }
  yield { at: from === 0 ? last : from, text: 'commit', outline: 'commit' };
}

/** Logical replication copies only rows. There, the subscribers get all other statements from here, before the publisher. */
class PgDumpLoad {
  readonly #target: DumpTarget;
  readonly #leader: PgDumpSession;
  #subscribers: readonly PgDumpSession[] = [];
  #isPublished = false;
  #hasRowsUnderWay = false;
  /** The rows that the current file has changed. */
  #changed = 0;

  constructor(target: DumpTarget) {
    this.#target = target;
    this.#leader = new PgDumpSession(target, target.node);
  }

  async run(dumps: Iterable<PgDump>): Promise<void> {
    const leader = this.#leader;
    await this.#connect(leader.home);
    for (const dump of dumps) await this.#runFile(dump);
    if (leader.createdRoles.size > 0)
      this.#target.warn(
        `replab has created the roles that the file names, without a login: ${joinWithAnd([...leader.createdRoles])}.`,
      );
  }

  /** If the first way to run the file fails for its transactions, this takes the other one. */
  async #runFile(dump: PgDump): Promise<void> {
    const { transaction, isDump, doubt } = dump;
    if (doubt !== null) this.#target.warn(doubt);
    if (dump.resetsSession) await this.#runOwn('reset role', 'reset search_path');
    // Inside a transaction, rows cannot reach the subscribers before the next change of the schema.
    const addsTransaction =
      transaction === 'needed' || (transaction === 'wanted' && this.#subscribers.length === 0);
    this.#changed = 0;
    try {
      await this.#runStatements(addsTransaction ? wrapStatements(dump, 0) : dump.listStatements(), isDump);
    } catch (error) {
      if (!(error instanceof PgDumpError) || transaction === 'never') throw error;
      const { code = '', message } = error.cause;
      if (addsTransaction ? !needsEarlierCommit.includes(code) : !(await this.#isDeferred(error.cause)))
        throw error;
      if (dump.drawsValues === true) this.#target.warn(describeSecondAttempt(message));
      if (addsTransaction) this.#changed = 0;
      // A prepared statement outlasts a rollback.
      if (addsTransaction) await this.#runOwn('rollback', 'deallocate all');
      await this.#runStatements(
        addsTransaction ? dump.listStatements() : wrapStatements(dump, error.statementAt),
        isDump,
      );
    }
    this.#target.countRows(this.#changed);
  }

  async #runOwn(...texts: readonly string[]): Promise<void> {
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
    const [target, leader] = [this.#target, this.#leader];
    let [hasCreated, lastAt] = [false, 0];
    for (const batch of batchStatements(statements, ({ outline }) =>
      /^insert\b(?! into \S*replab_kv)/.test(outline),
    )) {
      const { at, outline, database, copiesOut = false } = batch[0]!;
      lastAt = batch.at(-1)!.at;
      target.advance(at);
      if (database !== undefined) {
        await this.#switchTo(database, at);
        hasCreated = false;
        continue;
      }
      const isCleaning: boolean = isDump && !hasCreated && cleans.test(outline);
      hasCreated ||= !isCleaning && outline.startsWith('create ');
      if (this.#subscribers.length > 0) await this.#runAtSubscribers(batch, outline, isCleaning);
      // A batch is one transaction, so now() would give all its rows one time. A dump has each value written out.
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
    const { home, isInTransaction } = this.#leader;
    if (isInTransaction) throw new DumpError(at, '\\connect would roll the open transaction back');
    await this.#connect(database).catch((error: unknown) => {
      throw error instanceof pg.DatabaseError ? new DumpError(at, error.message) : error;
    });
    if ([home, 'postgres', 'template1'].includes(database)) return;
    this.#target.warn(describeOtherDatabase(database, home));
    if (this.#subscribers.length > 0)
      this.#target.warn(
        `Each node has loaded ${database}, but logical replication copies only the changes of ${home}.`,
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

  async #runAtSubscribers(
    batch: readonly PgDumpStatement[],
    outline: string,
    isCleaning: boolean,
  ): Promise<void> {
    const first = batch[0]!;
    let own = batch;
    if (this.#isPublished) {
      if (
        /^do\b/.test(outline)
          ? !matchesStatement(first, /\b(?:create|alter|drop|grant|revoke)\s/i)
          : writesPgRows.test(outline)
      ) {
        this.#hasRowsUnderWay = true;
        return;
      }
      if (/^(?:alter|drop|refresh|create (?:unique|materialized))\b/.test(outline)) await this.#awaitRows();
      if (/^create table \S+ (?:\([^()]*\) )?as\b/.test(outline)) {
        own = [editEnd(first, (end) => `${end.replace(/\bwith\s+(?:no\s+)?data\s*$/i, '')}\nwith no data`)];
        this.#hasRowsUnderWay = true;
      }
    }
    await Promise.all(this.#subscribers.map((subscriber) => subscriber.run(own, isCleaning)));
  }

  /** Rows must arrive under the schema in which they were written. */
  async #awaitRows(): Promise<void> {
    const { connection, home, isInTransaction } = this.#leader;
    if (!this.#hasRowsUnderWay || isInTransaction) return;
    await connection!.visit(home, async (admin) => {
      const [end] = await admin.query('select pg_current_wal_flush_lsn() as lsn');
      const behind = `select from pg_replication_slots left join pg_stat_replication on pid = active_pid
        where slot_name ~ '^to_n' and greatest(confirmed_flush_lsn, replay_lsn) < '${end!['lsn']}'`;
      const hasArrived = async (): Promise<boolean> => {
        if (this.#subscribers.some((one) => !one.connection!.isOpen))
          throw new Error('a subscriber has closed it');
        return (await admin.query(behind)).length === 0;
      };
      await pollUntil(hasArrived, { pauseMs: 20, signal: this.#target.signal });
    });
    this.#hasRowsUnderWay = false;
  }
}
