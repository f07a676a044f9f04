/**
 * The *questions*: hidden queries that the proxy injects into a client's MySQL session, so that it can predict and confirm
 * commits. Before the first statement under a trap, it reads `sql_mode` and `binlog_format`, switches on the reports of
 * GTIDs, and loads the catalog of tables, triggers and routines. After a change of the schema on any connection, it loads
 * the catalog again.
 */
import { MysqlCatalog, mysqlCatalogQuestions, mysqlGrantsQuestion } from './catalog.ts';
import type { MysqlExchange, MysqlSteps } from './exchange.ts';
import { unnumberedMysqlError } from './request.ts';
import { readsMysqlDiagnostics, type MysqlStatement } from './statement.ts';

/** MySQL has a tracker of GTIDs, and MariaDB can track the variable `last_gtid`. */
const trackers = {
  maria: {
    variable: 'session_track_system_variables',
    isOn: /last_gtid|\*/,
    value: (old: string): string => `'${[...(old.match(/\w+/g) ?? []), 'last_gtid'].join()}'`,
  },
  mysql: { variable: 'session_track_gtids', isOn: /GTID/, value: (): string => 'OWN_GTID' },
};

/** Asks for the settings and the catalog if they may be out of date, and if the client cannot notice. */
export function* askBeforeMysqlStatement(exchange: MysqlExchange, statement: MysqlStatement): MysqlSteps {
  const { session } = exchange;
  const { isInTransaction, clock } = session;
  const needsCatalog =
    session.catalogAt !== clock.changes && (isInTransaction || statement.kind !== 'schema');
  const needsSettings = session.settings === null && !isInTransaction;
  if (!needsCatalog && !needsSettings) return;

  // Inside a transaction, a question could take the snapshot too early, so it waits for the commit.
  if (isInTransaction && !session.wouldCommit(statement)) return;
  // It would use up a SET TRANSACTION, which applies only to the next transaction.
  if (!isInTransaction && session.awaitsTransaction) return;
  // It would replace the warnings or the ROW_COUNT() that this statement reads.
  if (readsMysqlDiagnostics(statement.wording.pattern)) return;

  if (needsSettings) yield* askForSettings(exchange);
  if (needsCatalog) yield* askForCatalog(exchange);
  // Without autocommit, a question begins a transaction.
  if (session.isInTransaction && !isInTransaction) yield* exchange.ask('ROLLBACK AND NO CHAIN NO RELEASE');
}

function* askForSettings(exchange: MysqlExchange): MysqlSteps {
  const { session } = exchange;
  const { variable, isOn, value } = session.handshake.isMaria ? trackers.maria : trackers.mysql;
  const { rows } = yield* exchange.ask(`SELECT @@sql_mode, @@binlog_format, @@${variable} LIMIT 1`);
  const [sqlMode = '', logFormat, tracked] = rows[0] ?? [];
  if (tracked === undefined) return;
  session.hasAnsiQuotes = sqlMode.includes('ANSI_QUOTES');
  session.settings = { logsRows: logFormat === 'ROW' };

  // If the client has not asked for GTIDs itself, the proxy does, and takes them out of the replies.
  if (!session.handshake.serverTracks || isOn.test(tracked)) return;
  session.hidesGtids = true;
  yield* exchange.ask(`SET SESSION ${variable} = ${value(tracked)}`);
}

function* askForCatalog(exchange: MysqlExchange): MysqlSteps {
  const { session } = exchange;
  const { changes } = session.clock;
  const questions = [...mysqlCatalogQuestions, ...(session.handshake.isMaria ? [] : [mysqlGrantsQuestion])];
  const results = [];
  for (const question of questions) {
    const { errno, rows } = yield* exchange.ask(question);
    if (errno !== null)
      return exchange.host.noteUnread(
        errno === unnumberedMysqlError
          ? 'the list of tables, triggers or routines has more than 16 MiB'
          : 'the server refused to list its tables, triggers and routines',
      );
    results.push(rows);
  }
  session.catalog = new MysqlCatalog(results.flat());
  session.catalogAt = changes;
}
