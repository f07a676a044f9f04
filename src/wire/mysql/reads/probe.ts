/**
 * Describes each read of a MySQL session to the check for stale reads. While the check is off, it sends nothing. For
 * `select * from orders` at a replica:
 *
 * 1. `#open` injects a query for the server's role, its GTIDs and the session's settings.
 * 2. The read runs, and its rows are copied.
 * 3. `#describe` gives the check what the leader needs to repeat it: the very bytes of the statement and its parameters.
 * 4. The end of the result, or the error, waits for the verdict. Otherwise the client's next write could change the
 *    leader's rows.
 */
import type { Commit } from '../../../model/commit.ts';
import { namesTableOf } from '../../reads/naming.ts';
import { answerTooLong, type ReadMoment, type ReadWatch, type ReplicaRead } from '../../reads/read.ts';
import { readUtf8 } from '../../utf8.ts';
import type { MysqlExchange, MysqlSteps } from '../exchange.ts';
import { mysqlCommands as commands } from '../protocol.ts';
import type { MysqlRequest } from '../request.ts';
import { findMysqlSources } from '../sources.ts';
import { readsMysqlDiagnostics, type MysqlStatement } from '../statement.ts';
import { MysqlAnswerNotes } from './answer.ts';
import { buildMysqlFactsQuestion, readMysqlFacts, type MysqlReadFacts } from './facts.ts';
import { MysqlLeaderProbe } from './leader.ts';
import { readMysqlText, type MysqlReadText } from './read-text.ts';
import { mysqlRightErrors, type MysqlRepeat, type MysqlSuspectRead } from './repeatable.ts';

interface OpenRead extends MysqlReadText {
  readonly statement: MysqlStatement;
  readonly request: MysqlRequest;
  /** Both are null if the probe could not ask. */
  readonly facts: MysqlReadFacts | null;
  readonly moment: ReadMoment | null;
  /** The writes of the program's open transactions when the read came. */
  readonly uncommitted: readonly Commit[];
  /** The check's count of findings when the read was sent, which serves as a clock. */
  readonly sentAt: number;
}

/** A database, table, column, key, partition or routine that the replica may not have yet, or has in an older form. */
const schemaErrors: ReadonlySet<number | null> = new Set([
  ...[1049, 1054, 1055, 1146, 1176, 1191, 1222, 1305, 1318, 1356, 1630, 1735],
  ...mysqlRightErrors,
]);
/** Old rows can cause these, as with a subquery that finds two rows, or a SIGNAL. */
const dataErrors: ReadonlySet<number | null> = new Set([1172, 1242, 1329, 1365, 1643, 1644, 1690, 3141]);
const namesTable = /\b(?:from(?! dual\b)|table)\b/i;
/** Built-in functions that read no table. No stored function can take their names. */
const builtInCalls =
  /(?<![\w$\x80-\uFFFF]|\. ?)(?:concat|replace|database|version|now|sleep|(?:get|release)_lock|last_insert_id|select ?)\(/gi;
const choosesIsolation = /^set (?:transaction .*isolation level|@@(?:tx|transaction)_isolation ?:?=)(.*)/;

export class MysqlReadProbe {
  readonly #exchange: MysqlExchange;
  readonly #leader: MysqlLeaderProbe;
  /** As the server last said. Until then, the session may be at a replica. */
  #isAtReplica = true;
  /**
   * The earliest moment at which the open transaction can have taken its snapshot; the server does not tell the real
   * one. Under repeatable read, a write to a read's tables since then may explain why its rows differ from the
   * leader's, so such a read is reported as `not judged`.
   */
  #snapshot: ReadMoment | null = null;
  /** The level that SET TRANSACTION has chosen for one transaction. */
  #isolation: string | null = null;

  constructor(exchange: MysqlExchange) {
    this.#exchange = exchange;
    this.#leader = new MysqlLeaderProbe(exchange);
  }

  /** Wraps `steps`, which send the request. Each `yield*` waits for the server, or for the verdict. */
  *pass(request: MysqlRequest, statement: MysqlStatement, steps: MysqlSteps<unknown>): MysqlSteps {
    const { host, session } = this.#exchange;
    const watch = host.reads;
    if (watch === undefined) return void (yield* steps);

    const { runsSql } = request;
    const endsTransaction = runsSql && (statement.kind === 'rollback' || session.wouldCommit(statement));
    if (endsTransaction || !session.isInTransaction) this.#snapshot = null;
    if (runsSql && this.#snapshot === null && this.#mayTakeSnapshot(statement))
      this.#snapshot = (yield* this.#ask(watch))?.moment ?? null;

    const read = yield* this.#open(watch, request, statement);
    const end = read !== null && this.#isAtReplica ? beginRead(watch, read) : null;
    yield* steps;
    if (runsSql && request.errno === null) {
      this.#followIsolation(statement, endsTransaction);
      this.#leader.noteRun(watch, statement);
    }

    if (read === null) return;
    if (end !== null) {
      const described = this.#describe(watch, read);
      if (described !== null || !request.answer!.progress.hasRows) end();
      if (described !== null) yield* this.#exchange.awaitVerdict((resume) => watch.judge(described, resume));
    } else if (runsSql && request.errno === null && !request.opensCursor)
      this.#leader.noteRead(watch, read.name, request.answer!.digest, read.sentAt);
  }

  /** Whether a statement that is no read may take the transaction's snapshot, as EXPLAIN can. */
  #mayTakeSnapshot({ kind, outline }: MysqlStatement): boolean {
    if (kind === 'commit') return outline.includes('consistent snapshot');
    const isInTransaction = !this.#exchange.session.isInAutocommit;
    return kind === 'other' && isInTransaction && this.#isAtReplica && !readsMysqlDiagnostics(outline);
  }

  #followIsolation({ outline }: MysqlStatement, endsTransaction: boolean): void {
    const { isInTransaction, isInAutocommit, awaitsTransaction } = this.#exchange.session;
    if (!isInTransaction && (endsTransaction || (isInAutocommit && !awaitsTransaction)))
      this.#isolation = null;
    this.#isolation = choosesIsolation.exec(outline)?.[1] ?? this.#isolation;
  }

  /**
   * Collects the facts for a read that is about to run; null if the statement is no read. The injected query precedes
   * the read: after it, the query could see a commit that the read did not, and would replace the read's warnings.
   */
  *#open(watch: ReadWatch, request: MysqlRequest, statement: MysqlStatement): MysqlSteps<OpenRead | null> {
    const { session } = this.#exchange;
    const { kind, outline } = statement;
    if (kind !== 'read' && kind !== 'call' && !/^(?:handler \S+ read|checksum)\b/.test(outline)) return null;
    const text = readMysqlText(statement, request, session);
    const usesData = mayUseData(statement, text);
    const canAsk = !readsMysqlDiagnostics(text.code);
    // A SET or DO that uses no data is no read, and neither is `select row_count()`.
    if (canAsk && !usesData && /^(?:set|do)\b/.test(outline)) return null;
    if (!canAsk && !namesTable.test(text.code)) return null;

    const uncommitted = watch.listUncommitted(null);
    const sentAt = watch.countFindings();
    const state = canAsk ? yield* this.#ask(watch) : null;
    const facts = state?.facts ?? null;
    const now = state?.moment ?? null;
    request.answer = new MysqlAnswerNotes(this.#isAtReplica);

    // The session's variable may show another isolation level than the transaction really has. So at every level, a
    // read in a transaction is assumed to see only the GTIDs from the time of the snapshot.
    const snapshot = this.#snapshot;
    const isRepeatable = /repeatable/.test(this.#isolation ?? facts?.isolation ?? '');
    if (!session.isInAutocommit && usesData && request.runsSql) this.#snapshot ??= now;
    const moment =
      now && snapshot
        ? { ...now, replay: snapshot.replay, ...(isRepeatable && { atSnapshot: snapshot.acknowledged }) }
        : now;
    return { ...text, statement, request, facts, moment, uncommitted, sentAt };
  }

  *#ask(watch: ReadWatch): MysqlSteps<{ facts: MysqlReadFacts; moment: ReadMoment } | null> {
    const acknowledged = watch.countAcknowledged();
    const { handshake } = this.#exchange.session;
    const { rows } = yield* this.#exchange.ask(buildMysqlFactsQuestion(handshake));
    const facts = readMysqlFacts(handshake, rows[0]);
    if (facts === null) return null;
    this.#isAtReplica = facts.isReplica;
    return { facts, moment: { acknowledged, database: null, replay: facts.replay } };
  }

  /** Null if there is nothing to judge. */
  #describe(watch: ReadWatch, read: OpenRead): ReplicaRead | null {
    const { name, code, statement, request, moment } = read;
    const { errno, error, answer } = request;
    const isLagging = moment === null || watch.isLate(moment) || read.uncommitted.length > 0;
    // An error counts only if lag can have caused it.
    const needsVerdict =
      errno === null ? request.runsSql : schemaErrors.has(errno) || (isLagging && dataErrors.has(errno));
    if (!needsVerdict) return null;

    // The server lists no locks of a statement, and the replica's catalog may lack a new view. So `tables` stays unknown, which
    // makes every read at a lagging replica suspect, and the leader finds the tables. This catalog gives only hints.
    const sources = findMysqlSources(this.#exchange.session.catalog, code, statement.lexing.database);
    const { unfollowed } = sources;
    return {
      name,
      moment,
      tables: mayUseData(statement, read) ? null : [],
      error: error && readUtf8(error.subarray(9)),
      repeat: unfollowed ?? this.#buildSuspect(read),
      doubt: null,
      // Table names from SQL text only choose the write to blame. Under lag, only the leader's rows can clear a read.
      guessesTables: true,
      ...(unfollowed !== null && { unfollowed }),
      rows: errno === null ? answer!.digest : null,
      uncommitted: read.uncommitted.filter((commit) => namesTableOf(commit, sources.codes)),
    };
  }

  #buildSuspect(read: OpenRead): MysqlSuspectRead {
    const { name, sql, code, statement, request, facts } = read;
    return {
      database: statement.lexing.database,
      settings: facts?.settings ?? [],
      text: name.text,
      errorCode: request.errno === null ? null : String(request.errno),
      code: sql === null ? null : code,
      user: facts?.user ?? '',
      run: this.#buildRepeat(read),
    };
  }

  /** How the leader can run the read, or the reason for users why it cannot. */
  #buildRepeat({ sql, code, statement, request, facts }: OpenRead): MysqlRepeat | string {
    const { command, binding, answer, errno } = request;
    const { temporaryTables } = this.#exchange.session;
    if (statement.kind === 'call')
      return /^execute\b/.test(statement.outline) ? 'it runs a statement of PREPARE' : 'it calls a procedure';
    if (statement.outline.startsWith('handler') || request.opensCursor)
      return 'it fetches its rows through a cursor';
    if (facts === null) return 'replab could not ask about it in its session';
    if (sql === null || binding === null) return 'it is too long';
    if (/^(?:set|do)\b/.test(statement.outline) || (errno === null && answer!.width === 0))
      return 'it gives its result to a variable or a file';
    if (/\bsql_calc_found_rows\b/i.test(code))
      return 'it counts rows for FOUND_ROWS(), which replab cannot compare';
    if (answer!.room < 0) return answerTooLong;
    if (namesTableOf({ tables: [...temporaryTables] }, [code])) return 'it reads a temporary table';
    const way = command === commands.query ? 'query' : command === commands.prepare ? 'prepare' : 'execute';
    return { sql, way, binding, answer: { width: answer!.width, rows: answer!.rows } };
  }
}

/** Announces a read, so that the check reports it if its result breaks off. The returned function withdraws that. */
function beginRead(watch: ReadWatch, read: OpenRead): () => void {
  const { name, moment, statement, request } = read;
  const tables = mayUseData(statement, read) ? null : [];
  // The check keeps this for long, so it must not hold the rows.
  const { progress } = request.answer!;
  return watch.begin({ name, moment, tables, hasRows: () => progress.hasRows });
}

/** False for a read such as `select @@version`, which names no table and calls no function that could be stored. */
function mayUseData({ kind }: MysqlStatement, { sql, code }: MysqlReadText): boolean {
  return (
    kind !== 'read' ||
    sql === null ||
    namesTable.test(code) ||
    /[^\s(,=] ?\(/.test(code.replace(builtInCalls, ' '))
  );
}
