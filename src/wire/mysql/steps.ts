/**
 * Runs a client's MySQL statements one at a time, and reports each commit, so that a trap can drop its request or its reply.
 *
 * A commit is *predicted* from the text, the catalog and the session's state: an INSERT in autocommit is announced before it
 * is sent, and counts if it has found a row. Prediction needs no capability flag, so it also works on a connection that
 * is older than the trap. It also lets `lose-request`, which must decide before the server does, count the same commits
 * as `lose-reply`. The GTID in a reply reveals a commit that was not predicted.
 *
 * The functions are generators (*steps*): each `yield*` waits for the server.
 */
import type { Commit } from '../../model/commit.ts';
import { ByteBuffer } from '../buffers.ts';
import type { ConversationHost } from '../conversation.ts';
import { findMysqlEffect, type MysqlEffect } from './effects.ts';
import type { MysqlExchange, MysqlSteps } from './exchange.ts';
import { copyMysqlBinding, readMysqlParameters } from './parameters.ts';
import { mysqlCommands, mysqlStatus } from './protocol.ts';
import { askBeforeMysqlStatement } from './questions.ts';
import type { MysqlReadProbe } from './reads/probe.ts';
import { MysqlRequest, unnumberedMysqlError } from './request.ts';
import { mysqlRollbackErrors, mysqlSyntaxError, type MysqlSession } from './session.ts';
import { MysqlStatement, splitMysqlQuery } from './statement.ts';
import {
  describeMysqlCommit,
  traceMysqlStatement,
  type MysqlCommitParts,
  type MysqlRun,
  type MysqlTransaction,
} from './transaction.ts';

const emptyQueryError = 1065;
/** After these errors, nothing of a statement has run: no such routine, no right to call it, or a read-only server. */
const refusals: ReadonlySet<number | null> = new Set([mysqlSyntaxError, 1243, 1290, 1305, 1318, 1370, 1836]);

type StartSteps = (exchange: MysqlExchange, probe: MysqlReadProbe, payload: Uint8Array) => MysqlSteps;

/** A statement, and what was known before it ran. */
interface Prediction {
  readonly run: MysqlRun;
  /** The session's transaction before the statement. */
  readonly transaction: MysqlTransaction;
  readonly wasInAutocommit: boolean;
  /** It may commit that transaction, as COMMIT, DDL and some procedures do. */
  readonly endsTransaction: boolean;
  /** It may write, and that write would commit at once. */
  readonly commitsItself: boolean;
  /** `tryInTransaction` could run it. That is impossible for CALL, for MyISAM, and under LOCK TABLES. */
  readonly canTry: boolean;
}

/** Null if the command needs no steps. */
export function chooseMysqlSteps(
  { command, runsSql }: MysqlRequest,
  host: ConversationHost,
): StartSteps | null {
  if (command === mysqlCommands.prepare) return host.reads === undefined ? null : passPrepare;
  if (!runsSql || !host.wantsCommits) return null;
  return command === mysqlCommands.query ? passQuery : passExecute;
}

/** Only the check for stale reads (`probe`) looks at a PREPARE, because a read can already fail there. */
function passPrepare(exchange: MysqlExchange, probe: MysqlReadProbe, payload: Uint8Array): MysqlSteps {
  const request = new MysqlRequest(payload, 'held');
  const statement = new MysqlStatement(payload.subarray(1), exchange.session.lexing);
  return probe.pass(request, statement, exchange.run(request));
}

/** Sends the statements of a query one by one, so that a trap can come between them. */
function* passQuery(exchange: MysqlExchange, probe: MysqlReadProbe, payload: Uint8Array): MysqlSteps {
  const { session, replies } = exchange;
  const start = session.findSql(payload);
  const sql = payload.subarray(start);
  const parts = session.handshake.allowsMultiStatements
    ? splitMysqlQuery(sql, () => session.lexing.grammar)
    : [{ from: 0, to: sql.length, isLast: true }];
  const buildRequest = (from: number, to: number): MysqlRequest => {
    if (to - from === sql.length) return new MysqlRequest(payload, 'held');
    const part = new ByteBuffer();
    part.add(payload, 0, start);
    part.add(sql, from, to);
    return new MysqlRequest(part.take(), 'held');
  };

  for (const { from, to, isLast } of parts) {
    const statement = new MysqlStatement(sql.subarray(from, to), session.lexing);
    // The statement caches its description, and only this request has its whole text.
    if (exchange.host.trace !== undefined) statement.trace(sql.subarray(from, to));

    // If a hidden COMMIT has cleared the warnings, the client gets the saved ones.
    const saved = exchange.savedWarnings;
    if (saved !== null && isLast && statement.outline === 'show warnings') {
      for (const message of saved) exchange.client.send(message);
      return;
    }

    const request = buildRequest(from, to);
    if (!isLast) request.addedStatus = mysqlStatus.moreResults;
    yield* passStatement(exchange, probe, request, statement);

    const isUnparsed =
      request.errno === emptyQueryError || (request.errno === mysqlSyntaxError && statement.kind !== 'call');
    if (isUnparsed && !isLast) {
      // Drop this error, and send all remaining text as one query of the kind `call`, which may do anything. The split
      // may have been wrong, and without the proxy the server's error message would quote the remaining text.
      replies.takeHeld();
      return yield* passStatement(
        exchange,
        probe,
        buildRequest(from, sql.length),
        new MysqlStatement(sql.subarray(from), session.lexing, 'call'),
      );
    }
    if (request.errno !== null) return;
    exchange.release();
  }
}

function* passExecute(exchange: MysqlExchange, probe: MysqlReadProbe, payload: Uint8Array): MysqlSteps {
  const { session, host } = exchange;
  const request = new MysqlRequest(payload, 'held');
  const prepared = session.findPrepared(payload);
  if (prepared === undefined) {
    if (session.hasForgotten) host.noteUnread('a session has more than 32 MiB of prepared statements');
    return void (yield* exchange.run(request));
  }
  const { hasQueryAttributes } = session.handshake;
  const isChecked = host.reads !== undefined;
  if (isChecked || host.trace !== undefined)
    request.parameters = readMysqlParameters(payload, prepared, hasQueryAttributes);
  if (isChecked) request.binding = copyMysqlBinding(payload, prepared, hasQueryAttributes);
  prepared.longData.clear();
  yield* passStatement(exchange, probe, request, prepared.statement);
}

function* passStatement(
  exchange: MysqlExchange,
  probe: MysqlReadProbe,
  request: MysqlRequest,
  statement: MysqlStatement,
): MysqlSteps {
  exchange.savedWarnings = null;
  yield* askBeforeMysqlStatement(exchange, statement);
  yield* probe.pass(request, statement, runStatement(exchange, request, statement));
}

/** Sends one statement, and begins and settles its commit. */
function* runStatement(
  exchange: MysqlExchange,
  request: MysqlRequest,
  statement: MysqlStatement,
): MysqlSteps {
  const { session, host } = exchange;
  const { transaction, isInAutocommit: wasInAutocommit, hasLockedTables } = session;
  const { kind } = statement;
  const effect = findMysqlEffect(session, statement);
  const run: MysqlRun = { statement, hasMatched: true, parameters: request.parameters };
  const endsTransaction = session.wouldCommit(statement) || effect?.mayCommit === true;
  const commitsItself = effect !== null && (endsTransaction || wasInAutocommit || effect.cannotRollBack);
  const canTry =
    (kind === 'read' || kind === 'write') && effect?.cannotRollBack === false && !hasLockedTables;
  const prediction = { run, transaction, wasInAutocommit, endsTransaction, commitsItself, canTry };
  const commit =
    endsTransaction || commitsItself
      ? describeCommit(exchange, {
          transaction: endsTransaction ? transaction : null,
          last: commitsItself ? run : null,
        })
      : null;
  request.statements = [statement];
  noteHiddenWrite(exchange, statement, effect);

  if (commit !== null && host.wouldLoseRequest(commit)) {
    if (canTry) return yield* tryInTransaction(exchange, request, effect, commit);
    const cannotRollBack = transaction.runs.some(
      (ran) => ran.hasMatched && findMysqlEffect(session, ran.statement)?.cannotRollBack,
    );
    if (cannotRollBack)
      host.noteUnread('a transaction has written to a table that cannot roll back, such as one of MyISAM');
  }

  if (commit !== null) yield* exchange.beginCommit(commit);
  host.trace?.({ type: 'sent', statement: traceMysqlStatement(statement, effect) });
  const { errno, gtid } = yield* exchange.run(request);
  // An error packet does not say whether the transaction is still open.
  if (errno !== null && (endsTransaction || kind === 'call')) yield* exchange.ping();
  const isOpen = session.isInTransaction && errno === null;
  if (host.trace !== undefined && isOpen && effect !== null && request.hasMatched)
    session.transaction.recordValues(run);

  if (commit !== null) yield* exchange.settleCommit(hasCommitted(exchange, request, prediction), gtid);
  else if (errno !== null) return;
  else if (kind === 'rollback') traceRollback(exchange, prediction);
  else if (kind !== 'schema' && kind !== 'temporary') {
    const unpredicted = findUnpredictedCommit(exchange, gtid, prediction);
    if (unpredicted !== null)
      yield* exchange.reportCommit({ ...unpredicted, ...(gtid !== null && { transaction: gtid }) });
  }
  if (kind === 'schema' && errno === null)
    host.trace?.({ type: 'schema', commit: describeSchemaChange(statement) });
}

/** Null if nothing has written. `last` is a statement that commits by itself. */
function describeCommit(
  { session, host }: MysqlExchange,
  parts: Pick<MysqlCommitParts, 'transaction' | 'last' | 'isCertain'>,
): Commit | null {
  const findEffect = (statement: MysqlStatement): MysqlEffect | null => findMysqlEffect(session, statement);
  return describeMysqlCommit({ ...parts, findEffect, isTraced: host.trace !== undefined });
}

/** Whether a predicted commit has happened. */
function hasCommitted(exchange: MysqlExchange, request: MysqlRequest, prediction: Prediction): boolean {
  const { session } = exchange;
  const { errno, gtid, hasMatched } = request;
  const { run, transaction, endsTransaction, commitsItself, canTry } = prediction;
  const { kind, outline } = run.statement;

  // A statement such as DDL commits the open transaction even if it then fails.
  const isEndedByCommit =
    endsTransaction &&
    (errno === null ||
      (!session.isInTransaction && !mysqlRollbackErrors.has(errno) && !/^(?:xa )?commit/.test(outline)));
  if (isEndedByCommit && (!commitsItself || describeCommit(exchange, { transaction, last: null }) !== null))
    return true;

  // Without `canTry`, `lose-request` takes a statement before its result is known. All traps must count alike, so such
  // a statement counts even if it fails, unless nothing of it has run.
  const hasWritten = canTry || kind === 'commit-write' ? errno === null && hasMatched : !refusals.has(errno);
  if (commitsItself && hasWritten) return true;

  return gtid !== null && session.settings?.logsRows === true;
}

/** A statement can commit although nothing predicted it, as `SET autocommit = @old` does. */
function findUnpredictedCommit(
  exchange: MysqlExchange,
  gtid: string | null,
  prediction: Prediction,
): Commit | null {
  const { session } = exchange;
  const { run, transaction, wasInAutocommit, endsTransaction } = prediction;
  const isCertain = gtid !== null && isGtidOfWrite(session, run.statement, transaction);
  const hasEnded = endsTransaction || !session.isInTransaction;
  if (!isCertain && (!hasEnded || wasInAutocommit)) return null;
  return describeCommit(exchange, {
    transaction: hasEnded ? transaction : null,
    last: hasEnded ? null : run,
    isCertain,
  });
}

/** The trace that `sweep` records also lists the writes that were rolled back. */
function traceRollback(exchange: MysqlExchange, { run, transaction }: Prediction): void {
  const { host } = exchange;
  if (!host.trace || run.statement.outline.startsWith('xa prepare')) return;
  const undone = describeCommit(exchange, { transaction, last: null });
  if (undone !== null) host.trace({ type: 'rollback', commit: withoutValues(undone) });
}

function describeSchemaChange(statement: MysqlStatement): Commit {
  const { pattern } = statement.wording;
  const { database } = statement.lexing;
  const writes = [traceMysqlStatement(statement, null)];
  return { statement: pattern, pattern, statements: [pattern], tables: [], database, writes };
}

/**
 * Warns that a long read may call a function that writes. The proxy looks only at the start of its text, and on a
 * connection whose replies have no GTIDs, nothing else would reveal that commit.
 */
function noteHiddenWrite(
  { session, host }: MysqlExchange,
  statement: MysqlStatement,
  effect: MysqlEffect | null,
): void {
  if (
    statement.kind !== 'read' ||
    effect !== null ||
    !session.catalog.hasWritingFunctions ||
    session.handshake.reportsCommits
  )
    return;
  if (statement.wording.text.endsWith('…'))
    host.noteUnread(
      'a long query may call a function that writes, on a connection that is older than the trap',
    );
}

function withoutValues(commit: Commit): Commit {
  return { ...commit, statement: commit.pattern, tables: [] };
}

/**
 * Whether the GTID in this statement's reply proves a write. FLUSH gets one too, as do the next values of a sequence
 * and, unless the binary log has the format ROW, writes that find no row.
 */
function isGtidOfWrite(
  { settings, catalog }: MysqlSession,
  statement: MysqlStatement,
  { runs }: MysqlTransaction,
): boolean {
  const { kind, outline, wording } = statement;
  if (kind === 'commit' && !/^(?:commit|begin|start|lock)/.test(outline)) return false;
  if (
    catalog.hasSequences &&
    (kind === 'write' || /\b(?:nextval|setval|next value)\b/i.test(wording.pattern))
  )
    return false;
  return (
    settings?.logsRows === true ||
    [statement, ...runs.map((run) => run.statement)].every((ran) => ran.kind !== 'write')
  );
}

/**
 * `lose-request` is due, but only the server knows whether this autocommit statement finds a row. So it runs between a
 * hidden START TRANSACTION and COMMIT. If it has written, the trap takes the COMMIT.
 */
function* tryInTransaction(
  exchange: MysqlExchange,
  request: MysqlRequest,
  effect: MysqlEffect,
  commit: Commit,
): MysqlSteps {
  const { host, replies, session } = exchange;
  request.hiddenStatus = mysqlStatus.inTransaction | mysqlStatus.inReadOnlyTransaction;
  yield* exchange.ask('START TRANSACTION');
  host.trace?.({ type: 'sent', statement: traceMysqlStatement(request.statements![0]!, effect) });
  const { errno, hasMatched, warnings } = yield* exchange.run(request);
  const hasWritten = errno === null && hasMatched;
  if (hasWritten) yield* exchange.beginCommit(commit);

  const reply = replies.takeHeld();
  // On MySQL, the COMMIT clears the warnings.
  if ((errno !== null || warnings > 0) && !session.handshake.isMaria) {
    const question = exchange.buildQuery('SHOW WARNINGS', 'held');
    question.hiddenStatus = request.hiddenStatus;
    yield* exchange.run(question);
    exchange.savedWarnings = replies.takeHeld();
  }

  const { error, gtid } = yield* exchange.ask('COMMIT AND NO CHAIN NO RELEASE');
  if (hasWritten) yield* exchange.settleCommit(error === null, gtid);
  else if (gtid !== null && session.settings?.logsRows)
    yield* exchange.reportCommit({ ...commit, transaction: gtid });
  if (error !== null) request.errno ??= unnumberedMysqlError;
  for (const message of error === null ? reply : [error]) exchange.client.send(message);
}
