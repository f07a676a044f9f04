import pg from 'pg';
import { DumpError, type DumpTarget } from '../../../cluster/client/dumps/contract.ts';
import {
  batchStatements,
  describeOtherDatabase,
  refuseOpenTransaction,
} from '../../../cluster/client/dumps/scan.ts';
import { pollUntil } from '../../../cluster/control/poll.ts';
import { useAndClose } from '../../../cluster/servers/closing.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import { outlinePgStatement } from './adapt.ts';
import { PgDumpSession } from './session.ts';
import type { PgDumpStatement } from './split.ts';

/** The server counts the rows of COPY TO as it does those of COPY FROM. */
const copiesOut = /^copy\s*(?:\(|(?:"[^"]*"|(?!\bfrom\b)[^"])*?\bto\b)/i;

export function loadPgDump(
  statements: readonly PgDumpStatement[],
  isDump: boolean,
  target: DumpTarget,
): Promise<void> {
  return useAndClose(new PgDumpLoad(target), target.signal, (load) => load.run(statements, isDump));
}

const cleans = /^(?:drop |alter .* drop |select pg_catalog\.lo_unlink|create or replace view )/;
const writesRows =
  /^(?:insert|update|delete|merge|copy|truncate|with|call|select(?! (?:pg_catalog\.)?(?:set_config|setval|lo_\w+|lowrite) ?\())\b/;

/** Logical replication copies only rows. There, the subscribers get all other statements from here, before the publisher. */
class PgDumpLoad {
  readonly #target: DumpTarget;
  readonly #leader: PgDumpSession;
  #subscribers: readonly PgDumpSession[] = [];
  #isPublished = false;
  #hasRowsUnderWay = false;

  constructor(target: DumpTarget) {
    this.#target = target;
    this.#leader = new PgDumpSession(target, target.node);
  }

  async run(statements: readonly PgDumpStatement[], isDump: boolean): Promise<void> {
    const [target, leader] = [this.#target, this.#leader];
    await this.#connect(leader.home);
    let hasCreated = false;
    // A batch is one transaction, so now() would give all its rows one time. A dump has each value written out.
    for (const batch of batchStatements(
      statements,
      ({ text }) => isDump && /^insert\b(?! into \S*replab_kv)/i.test(text),
    )) {
      const { at, text, database } = batch[0]!;
      target.advance(at);
      if (database !== undefined) {
        await this.#switchTo(database, at);
        hasCreated = false;
        continue;
      }
      const outline = outlinePgStatement(text);
      const isCleaning: boolean = isDump && !hasCreated && cleans.test(outline);
      hasCreated ||= !isCleaning && outline.startsWith('create ');
      if (this.#subscribers.length > 0) await this.#runAtSubscribers(batch, outline, isCleaning);
      const rows = await leader.run(batch, isCleaning);
      if (!copiesOut.test(text)) target.countRows(rows);
    }
    if (leader.isInTransaction) throw refuseOpenTransaction(statements.at(-1)!.at);
    if (leader.createdRoles.size > 0)
      target.warn(
        `replab has created the roles that the file names, without a login: ${joinWithAnd([...leader.createdRoles])}.`,
      );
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
    const { at, text } = batch[0]!;
    let own = batch;
    if (this.#isPublished) {
      if (
        /^do\b/.test(outline)
          ? !/\b(?:create|alter|drop|grant|revoke)\s/i.test(text)
          : writesRows.test(outline)
      ) {
        this.#hasRowsUnderWay = true;
        return;
      }
      if (/^(?:alter|drop|refresh|create (?:unique|materialized))\b/.test(outline)) await this.#awaitRows();
      if (/^create table \S+ (?:\([^()]*\) )?as\b/.test(outline)) {
        own = [{ at, text: `${text.replace(/\bwith\s+(?:no\s+)?data\s*$/i, '')}\nwith no data` }];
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
      const { signal } = this.#target;
      await pollUntil(async () => (await admin.query(behind)).length === 0, { pauseMs: 20, signal });
    });
    this.#hasRowsUnderWay = false;
  }
}
