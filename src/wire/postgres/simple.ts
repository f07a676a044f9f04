/**
 * Finds the commits in PostgreSQL's simple query protocol. Just before each commit, the proxy must ask the server in a hidden
 * query what the transaction wrote, but a Query leaves no gap for that. So the proxy makes one (hidden parts in brackets):
 *
 *     the client sends             the server gets
 *     insert …                     [BEGIN]   insert …   [what was written?]   [COMMIT]
 *     begin; insert …; commit      [syntax check]   begin; insert …   [what was written?]   commit
 *
 * The client gets the same replies as without the proxy. Each `yield*` waits for the server.
 */
import { readLatin1 } from '../latin1.ts';
import { hiddenPgName, type PgExchange, type PgSteps } from './exchange.ts';
import { buildPgMessage, isPgCancel, pgHeaderBytes, readPgField } from './messages.ts';
import { askForPgCommit, describeOpaquePgCommit } from './question.ts';
import type { PgRequest, PgView } from './requests.ts';
import { PgSql, type PgStatement } from './statements.ts';
import { mayPgWrite } from './transaction.ts';

/** Sends consecutive statements of the client's Query as one Query. `view` says which replies the client gets. */
type SendPart = (part: readonly PgStatement[], view: PgView) => PgRequest;

/** The statements of a Query that share a transaction, and the one that ends it. */
interface QueryTransaction {
  readonly body: PgStatement[];
  end?: PgStatement;
}

/** In these encodings, the second byte of a character can look like a backslash. */
const ambiguousEncoding = /^(?:SJIS|SHIFT_JIS_2004|BIG5|GBK|GB18030|JOHAB)$/;

export function* passPgQuery(exchange: PgExchange, message: Uint8Array): PgSteps {
  const { session } = exchange;
  yield* exchange.awaitReady();
  if (!(yield* exchange.drain())) return void exchange.send(message);

  const sql = new PgSql(message, pgHeaderBytes, session.lexing);
  const { statements } = sql;
  const sendWhole = (): PgRequest => exchange.send(message, 'whole', sql);

  const isSplit = statements.length > 1 && statements.some(endsTransaction);
  const obstacle = findObstacle(exchange, sql, isSplit);
  if (obstacle !== null) exchange.host.noteUnread(obstacle);
  const isMalformed = pgHeaderBytes + sql.bytes.length + 1 !== message.length;
  if (obstacle !== null || isMalformed || !needsInspection(exchange, statements)) return void sendWhole();

  const runsInParts = isSplit || (statements.length > 1 && exchange.probe.isOn);
  if (runsInParts && !(yield* hasValidSyntax(exchange, sql))) return void sendWhole();

  // A hidden BEGIN would make these fail: COMMIT PREPARED, and a procedure that commits. Status I: no transaction block.
  const first = statements[0]!;
  if (
    statements.length === 1 &&
    session.status === 'I' &&
    /^(?:procedure|commit-prepared)$/.test(first.kind)
  ) {
    yield* exchange.commit(describeOpaquePgCommit(exchange, first), () => exchange.finish(sendWhole()));
    return;
  }

  const sendPart = createPartSender(exchange, sql);
  for (const transaction of splitTransactions(statements)) {
    exchange.replies.hold('results');
    if (!(yield* runTransaction(exchange, transaction, sendPart))) break;
  }

  // The check for stale reads also needs the writes of a transaction block that stays open.
  if (yield* exchange.probe.leader.askForWrites()) yield* exchange.finish(exchange.sendSync());
  showReady(exchange);
}

/** A FunctionCall of the fast path commits as a Query does. */
export function* passPgCall(exchange: PgExchange, message: Uint8Array): PgSteps {
  yield* exchange.awaitReady();
  if (!(yield* exchange.drain()) || exchange.session.status !== 'I') return void exchange.send(message);
  exchange.replies.hold('results');
  yield* runWrapped(exchange, (view) => exchange.finish(exchange.send(message, view)));
  showReady(exchange);
}

function endsTransaction({ kind }: PgStatement): boolean {
  return kind === 'commit' || kind === 'rollback';
}

/** Why the proxy cannot find the commits of this Query safely, or null. */
function findObstacle({ session }: PgExchange, sql: PgSql, isSplit: boolean): string | null {
  if (sql.hasTooMany) return 'a query has 50,000 statements or more';
  const { statements } = sql;

  // The client has sent Executes without a Sync, and now a Query. Unless that is a lone BEGIN, COMMIT or ROLLBACK, it
  // commits them in PostgreSQL 15 but not in 18, so the proxy cannot tell where the commit is.
  const canAsk = statements.length === 1 && /^(?:begin|commit|rollback)$/.test(statements[0]!.kind);
  if (session.status === 'I' && session.transaction?.touchesData && !canAsk)
    return 'a client ends a pipeline with a query in place of a Sync';

  if (ambiguousEncoding.test(session.lexing.encoding) && /[\x80-\xFF]\\/.test(readLatin1(sql.bytes)))
    return 'a query has characters that the proxy cannot read in its encoding';

  // The server reads the whole text with the old settings, but would read a later part with the new ones.
  const sets = (name: RegExp): boolean =>
    statements.some(({ words }) => /^(?:re)?set$/.test(words[0]!) && words.some((word) => name.test(word)));
  const changesMeaning =
    isSplit &&
    ((sets(/^standard_conforming_strings$/) && sql.bytes.includes(0x5c)) ||
      (sets(/^(?:client_encoding|names)$/) && sql.bytes.some((byte) => byte > 0x7f)));
  return changesMeaning ? 'a query with several transactions changes its own encoding or quoting' : null;
}

/** False if the Query can pass unchanged, as VACUUM must: it commits no data, and the check for stale reads (`probe`) ignores it. */
function needsInspection({ session, probe }: PgExchange, statements: readonly PgStatement[]): boolean {
  const { status, transaction, wasStandby } = session;
  const working = statements.filter(({ kind }) => /^(?:data|procedure|commit-prepared)$/.test(kind));

  if (probe.isOn && statements.some((statement) => probe.watches(statement, statements.length > 1)))
    return true;
  if (
    status !== 'I' &&
    probe.isAtLeader &&
    statements.some((statement) => probe.leader.mayChangeWrites(statement))
  )
    return true;

  if (status !== 'I' && !statements.some(endsTransaction)) return false;
  if (transaction?.touchesData) return true;
  // A standby cannot write. But it reports its promotion one request late, so what looks like a write is still checked.
  return working.some((statement) => !wasStandby || statement.kind !== 'data' || mayPgWrite(statement));
}

/**
 * Checks the syntax of a whole Query before it is sent in parts: the server runs nothing of a text with a syntax error,
 * so no part of it may commit. A hidden Parse does the check. It refuses a text with several statements, but only after
 * it has checked their syntax, so its error tells which is the case.
 */
function* hasValidSyntax(exchange: PgExchange, sql: PgSql): PgSteps<boolean> {
  // The Parse always fails, and must not abort the client's transaction block.
  const savepoint = exchange.session.status === 'T' ? `savepoint "${hiddenPgName}"` : null;
  if (savepoint !== null) exchange.sendOwn(savepoint);
  const parse = exchange.send(buildPgMessage('P', '', sql.bytes, 3), 'hidden');
  yield* exchange.finish(exchange.sendSync());
  if (savepoint !== null)
    yield* exchange.finish(
      exchange.send(buildPgMessage('Q', `rollback to ${savepoint}; release ${savepoint}`), 'hidden'),
    );

  // Field R names the server's routine. `exec_parse_message` refuses several statements, so their syntax has passed.
  if (parse.error !== null && !isPgCancel(parse.error))
    return readPgField(parse.error, 'R') === 'exec_parse_message';
  exchange.host.noteUnread('the proxy could not split a query into its statements');
  return false;
}

function splitTransactions(statements: readonly PgStatement[]): QueryTransaction[] {
  const transactions: QueryTransaction[] = [{ body: [] }];
  for (const statement of statements) {
    if (transactions.at(-1)!.end !== undefined) transactions.push({ body: [] });
    if (endsTransaction(statement)) transactions.at(-1)!.end = statement;
    else transactions.at(-1)!.body.push(statement);
  }
  return transactions;
}

/** The parts must be sent in their order. */
function createPartSender(exchange: PgExchange, sql: PgSql): SendPart {
  const { bytes } = sql;
  const isUtf8 = exchange.session.lexing.encoding === 'UTF8';
  let at = 0;
  let characters = 0;
  return (part, view) => {
    if (part.length === sql.statements.length) return exchange.send(sql.message, view, sql);

    // The position in an error counts characters, so the continuation bytes of UTF-8 are left out.
    for (; at < part[0]!.from; at += 1) if (!isUtf8 || bytes[at]! >> 6 !== 0b10) characters += 1;
    const last = part.at(-1)!;
    const text = bytes.subarray(at, last.from + last.bytes.length);
    const request = exchange.send(buildPgMessage('Q', text, 1), view);
    request.shift = characters;
    return request;
  };
}

/** False after an error, which ends the whole Query. */
function* runTransaction(
  exchange: PgExchange,
  { body, end }: QueryTransaction,
  sendPart: SendPart,
): PgSteps<boolean> {
  const run = (part: readonly PgStatement[]): PgSteps<PgRequest> => exchange.finish(sendPart(part, 'part'));
  const isImplicit = exchange.session.status === 'I' && !body.some(({ kind }) => kind === 'begin');
  if (body.length > 0 && isImplicit) {
    // Savepoints and AND CHAIN are errors outside a transaction block, and a hidden BEGIN would make them succeed.
    const cannotCommit =
      end?.kind === 'rollback' || end?.chains || body.some(({ kind }) => kind === 'savepoint');
    if (cannotCommit) return (yield* run(end === undefined ? body : [...body, end])).error === null;
    if (!(yield* runWrapped(exchange, (view) => runBody(exchange, body, sendPart, view)))) return false;
  } else if (body.length > 0) {
    const { error } = yield* runBody(exchange, body, sendPart, 'part');
    if (error !== null) return false;
  }
  if (end === undefined) return true;

  const commit = end.kind === 'commit' ? yield* askForPgCommit(exchange) : null;
  return yield* commit === 'failed' ? rollBack(exchange) : exchange.commit(commit, () => run([end]));
}

/** Under the check for stale reads, the statements run one by one, because each has its own snapshot and settings. */
function* runBody(
  exchange: PgExchange,
  body: readonly PgStatement[],
  sendPart: SendPart,
  view: PgView,
): PgSteps<PgRequest> {
  if (!exchange.probe.isOn) return yield* exchange.finish(sendPart(body, view));
  for (let at = 0; ; at += 1) {
    const statement = body[at]!;
    const isLast = at === body.length - 1;
    const request = yield* exchange.probe.runStatement(statement, () =>
      sendPart([statement], isLast ? view : 'part'),
    );
    if (isLast || request.error !== null) return request;
  }
}

/** Runs a request that would commit by itself between a hidden BEGIN and COMMIT. False after an error. */
function* runWrapped(exchange: PgExchange, run: (view: PgView) => PgSteps<PgRequest>): PgSteps<boolean> {
  exchange.sendOwn('begin');
  exchange.sendSync();
  const { error } = yield* run('uncommitted');
  if (error !== null) return yield* rollBack(exchange);
  if (exchange.session.status === 'I') {
    // A late cancel request has hit the BEGIN.
    exchange.host.noteUnread('a transaction ended before the proxy could ask whether it wrote');
    exchange.replies.showUncommitted();
    return true;
  }

  const commit = yield* askForPgCommit(exchange);
  if (commit !== 'failed' && (yield* exchange.commit(commit, () => exchange.run('commit', 'commit'))))
    return true;
  return yield* rollBack(exchange);
}

function* rollBack(exchange: PgExchange): PgSteps<false> {
  exchange.sendSync();
  // A cancel request can hit the ROLLBACK too.
  do {
    if (exchange.session.status === 'I') exchange.sendCloses();
    else exchange.sendOwn('rollback');
    yield* exchange.finish(exchange.sendSync());
  } while (exchange.session.status !== 'I');
  return false;
}

/** The ReadyForQuery of each part was dropped, so the client gets one for its whole message. */
function showReady({ replies, session }: PgExchange): void {
  replies.show(buildPgMessage('Z', Uint8Array.of(session.status.charCodeAt(0))));
}
