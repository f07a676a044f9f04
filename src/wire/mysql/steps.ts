/** The steps for the commands that run SQL. */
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

/** Null if the command needs no steps. */
export function chooseMysqlSteps(
  { command, runsSql }: MysqlRequest,
  host: ConversationHost,
): StartSteps | null {
  if (command === mysqlCommands.prepare) return host.reads === undefined ? null : passPrepare;
  if (!runsSql || !host.wantsCommits) return null;
  return command === mysqlCommands.query ? passQuery : passExecute;
}

/** A read can fail at its preparation. */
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
  const build = (from: number, to: number): MysqlRequest => {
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
    const saved = exchange.savedWarnings;
    if (saved !== null && isLast && statement.outline === 'show warnings') {
      for (const message of saved) exchange.client.send(message);
      return;
    }
    const request = build(from, to);
    if (!isLast) request.addedStatus = mysqlStatus.moreResults;
    yield* passStatement(exchange, probe, request, statement);
    const isUnparsed =
      request.errno === emptyQueryError || (request.errno === mysqlSyntaxError && statement.kind !== 'call');
    if (isUnparsed && !isLast) {
      // The server's message quotes the rest of the query. And if the cut was wrong, the whole rest is right.
      replies.takeHeld();
      return yield* passStatement(
        exchange,
        probe,
        build(from, sql.length),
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
  const { transaction, isInAutocommit, hasLockedTables } = session;
  const { kind } = statement;
  const findEffect = (one: MysqlStatement): MysqlEffect | null => findMysqlEffect(session, one);
  const describe = (parts: Pick<MysqlCommitParts, 'transaction' | 'last' | 'isCertain'>): Commit | null =>
    describeMysqlCommit({ ...parts, findEffect, isTraced: host.trace !== undefined });
  const effect = findEffect(statement);
  const run: MysqlRun = { statement, hasMatched: true, parameters: request.parameters };
  const ends = session.wouldCommit(statement) || effect?.mayCommit === true;
  const last = effect !== null && (ends || isInAutocommit || effect.cannotRollBack) ? run : null;
  const commit = ends || last !== null ? describe({ transaction: ends ? transaction : null, last }) : null;
  const canTry =
    (kind === 'read' || kind === 'write') && effect?.cannotRollBack === false && !hasLockedTables;
  request.statements = [statement];
  noteHiddenWrite(exchange, statement, effect);

  if (commit !== null && host.wouldLoseRequest(commit)) {
    if (canTry) return yield* tryInTransaction(exchange, request, effect, commit);
    if (transaction.runs.some((one) => one.hasMatched && findEffect(one.statement)?.cannotRollBack))
      host.noteUnread('a transaction has written to a table that cannot roll back, such as one of MyISAM');
  }
  if (commit !== null) yield* exchange.beginCommit(commit);
  host.trace?.({ type: 'sent', statement: traceMysqlStatement(statement, effect) });
  const { errno, gtid } = yield* exchange.run(request);
  if (errno !== null && (ends || kind === 'call')) yield* exchange.ping();
  const isOpen = session.isInTransaction && errno === null;
  if (host.trace !== undefined && isOpen && effect !== null && request.hasMatched)
    session.transaction.spell(run);

  if (commit !== null) {
    const hasCommittedEarlier =
      ends &&
      (errno === null ||
        (!session.isInTransaction &&
          !mysqlRollbackErrors.has(errno) &&
          !/^(?:xa )?commit/.test(statement.outline))) &&
      (last === null || describe({ transaction, last: null }) !== null);
    // What the reader cannot try first counts in any case, so that all traps count alike.
    const hasWritten =
      canTry || kind === 'commit-write' ? errno === null && request.hasMatched : !refusals.has(errno);
    const isReported = gtid !== null && session.settings?.logsRows === true;
    yield* exchange.settleCommit(hasCommittedEarlier || (last !== null && hasWritten) || isReported, gtid);
  } else if (kind === 'rollback') {
    const undone =
      host.trace && errno === null && !statement.outline.startsWith('xa prepare')
        ? describe({ transaction, last: null })
        : null;
    if (undone) host.trace?.({ type: 'rollback', commit: withoutValues(undone) });
  } else if (kind !== 'schema' && kind !== 'temporary' && errno === null) {
    // The statement may have committed although nothing foretold it, as `SET autocommit = @old` does.
    const isCertain = gtid !== null && isGtidOfWrite(session, statement, transaction);
    const hasEnded = ends || !session.isInTransaction;
    const unforeseen =
      isCertain || (hasEnded && !isInAutocommit)
        ? describe({ transaction: hasEnded ? transaction : null, last: hasEnded ? null : run, isCertain })
        : null;
    if (unforeseen !== null)
      yield* exchange.reportCommit({ ...unforeseen, ...(gtid !== null && { transaction: gtid }) });
  }
  if (kind === 'schema' && errno === null)
    host.trace?.({ type: 'schema', commit: describeSchemaChange(statement) });
}

function describeSchemaChange(statement: MysqlStatement): Commit {
  const { pattern } = statement.wording;
  const { database } = statement.lexing;
  const writes = [traceMysqlStatement(statement, null)];
  return { statement: pattern, pattern, statements: [pattern], tables: [], database, writes };
}

/** The reader looks only at the start of a long text. Without GTIDs, nothing else would show a write in its rest. */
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

/** The server also logs FLUSH, the next values of a sequence, and in a log of statements the writes that find no row. */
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
    [statement, ...runs.map((run) => run.statement)].every((one) => one.kind !== 'write')
  );
}

/**
 * `lose-request` is due, but only the server knows whether the statement writes. So it runs in a transaction that the client
 * does not see.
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
  const answer = replies.takeHeld();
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
  for (const message of error === null ? answer : [error]) exchange.client.send(message);
}
