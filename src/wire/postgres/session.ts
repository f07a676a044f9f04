/**
 * Tracks the state that a PostgreSQL server has for one session, from the messages of both sides: open requests, prepared
 * statements, portals, settings and the current transaction. It changes no message.
 *
 * For example, the reply with the tag `BEGIN` sets `status` to T. The tag `INSERT 0 1` adds the statement of its request to
 * `transaction`, which can later describe the commit. The tag `COMMIT` ends that transaction.
 *
 * The types of requests are P Parse, B Bind, D Describe, E Execute, C Close, S Sync, Q Query and F FunctionCall.
 */
import { beginsWith } from '../../statements/effects.ts';
import type { ConversationHost } from '../conversation.ts';
import { decodePgText, pgHeaderBytes, readPgName, slicePgText } from './messages.ts';
import { PgNames } from './names.ts';
import { PgRequest, PgRequests, type PgView } from './requests.ts';
import { PgSql, type PgLexing, type PgStatement } from './statements.ts';
import { PgTransaction } from './transaction.ts';

/** For each message of the server that completes a request or a statement, the types of the requests that it fits. */
const endings: Readonly<Record<string, string>> = {
  '1': 'P', // ParseComplete
  '2': 'B', // BindComplete
  '3': 'C', // CloseComplete
  n: 'D', // NoData
  T: 'DQ', // RowDescription
  C: 'EQ', // CommandComplete
  I: 'EQ', // EmptyQueryResponse
  s: 'E', // PortalSuspended
  V: 'F', // FunctionCallResponse
  G: 'EQ', // CopyInResponse
  Z: 'SQF', // ReadyForQuery
};
const maxReported = 100;

export class PgSessionState {
  /** The parameters of the startup packet. */
  readonly startup: ReadonlyMap<string, string>;
  /** The settings that the server has reported with ParameterStatus. */
  readonly reported = new Map<string, string>();
  readonly requests = new PgRequests();
  readonly statements = new PgNames();
  readonly portals = new PgNames();
  /** As in ReadyForQuery, but after the latest reply: idle, in a transaction block, or in a failed one. */
  status: 'I' | 'T' | 'E' = 'I';
  lexing: PgLexing = { encoding: 'UTF8', hasEscapes: false };
  /** Null until a statement has run in it. */
  transaction: PgTransaction | null = null;
  /** The text with which the client has last chosen its `search_path`. Only the check for stale reads updates it. */
  searchPath: string;
  readonly #host: Pick<ConversationHost, 'trace'>;

  constructor(startup: ReadonlyMap<string, string>, host: Pick<ConversationHost, 'trace'>) {
    this.#host = host;
    this.startup = startup;
    this.searchPath =
      startup.get('search_path') ?? /search_path=(\S+)/.exec(startup.get('options') ?? '')?.[1] ?? '';
    // The login ends with ReadyForQuery, as a Sync does.
    this.requests.add(new PgRequest('S', 'whole'));
  }

  get database(): string {
    return this.startup.get('database') || (this.startup.get('user') ?? '');
  }

  /** The server reports its promotion only at the end of the next request. */
  get wasStandby(): boolean {
    return this.reported.get('in_hot_standby') === 'on';
  }

  get bytes(): number {
    return this.requests.bytes + this.statements.bytes + this.portals.bytes;
  }

  /** `sql` is the text of a Query, if the caller has read it already. */
  noteRequest(type: string, message: Uint8Array, view: PgView, sql?: PgSql): PgRequest {
    const request = new PgRequest(type, view);
    // These two views mark the proxy's own requests, which are no part of the client's state.
    if (view !== 'hidden' && view !== 'commit') {
      if (type === 'Q') request.sql = sql ?? new PgSql(message, pgHeaderBytes, this.lexing);
      else if (type !== 'S') this.#followNames(request, message);
      if (type === 'Q' || type === 'E') this.#traceRequest(request);
    }
    if ('PBDESQCFcf'.includes(type)) this.requests.add(request);
    return request;
  }

  /** False if the reply fits no request. */
  noteReply(type: string, message: Uint8Array): boolean {
    // ParameterStatus, ParameterDescription and ErrorResponse.
    if (type === 'S') this.#noteSetting(message);
    else if (type === 't') this.requests.first?.described?.noteParameterTypes(message);
    else if (type === 'E') {
      this.requests.failFirst(message);
      if (this.status === 'I') this.transaction = null;
      else this.status = 'E';
    }

    const fitting = endings[type];
    // CopyBothResponse (W) begins replication, which the proxy cannot follow.
    if (fitting === undefined) return type !== 'W';
    const request = this.requests.first;
    if (type === 'Z') this.#noteReady(readPgName(message));
    // A ReadyForQuery can come unexpected: a COPY that fails before it reads anything does not ignore the Sync behind it.
    if (request === undefined) return type === 'Z';
    if (!fitting.includes(request.type)) return false;

    const endsStatement = type === 'C' || type === 's' || type === 'V';
    const isClientRequest = request.view !== 'hidden' && request.view !== 'commit';
    if (endsStatement && isClientRequest) this.#noteRun(request, type === 'C' ? readPgName(message) : '');
    if (type === 'G') this.requests.beginCopy();
    else if (type === 'Z' || !request.endsReady) this.requests.finishFirst();
    return true;
  }

  /** Reports the statements of a request to the *trace*: the list of all statements that `sweep` records. */
  #traceRequest({ type, sql, index }: PgRequest): void {
    const { trace } = this.#host;
    if (trace === undefined || sql === null) return;
    for (const statement of type === 'Q' ? sql.statements : sql.statements.slice(index, index + 1)) {
      const { words } = statement;
      const prepared = words[0] === 'execute' ? this.#findPrepared(words[1] ?? '') : undefined;
      trace({ type: 'sent', statement: (prepared ?? statement).traced });
    }
  }

  /** A trace also lists the transactions that no trap counts: changes of the schema, and writes that were rolled back. */
  #endTransaction(outcome: 'commit' | 'rollback'): void {
    const { transaction, database } = this;
    this.transaction = null;
    if (transaction === null || transaction.isCounted || this.#host.trace === undefined) return;

    const commit = { ...transaction.describe([]), tables: [], database };
    const main = commit.writes?.find((write) =>
      outcome === 'commit' ? write.kind === 'schema' || beginsWith(write, 'drop') : write.kind !== 'call',
    );
    if (main !== undefined)
      this.#host.trace({
        type: outcome === 'commit' ? 'schema' : 'rollback',
        commit: { ...commit, statement: main.pattern, pattern: main.pattern },
      });
  }

  /** Updates the prepared statements and portals. In Describe and Close, the name begins with S for a statement, or P. */
  #followNames(request: PgRequest, message: Uint8Array): void {
    const name = readPgName(message);
    if (request.type === 'P') {
      request.sql = new PgSql(message, message.indexOf(0, pgHeaderBytes) + 1, this.lexing);
      request.undo = this.statements.propose(name, request);
    } else if (request.type === 'B') {
      const prepared = this.statements.get(readPgName(message, message.indexOf(0, pgHeaderBytes) + 1));
      request.sql = prepared?.sql ?? null;
      request.index = prepared?.index ?? 0;
      request.bind = message;
      request.undo = this.portals.propose(name, request);
    } else if (request.type === 'E') {
      const portal = this.portals.get(name);
      request.sql = portal?.sql ?? null;
      request.index = portal?.index ?? 0;
      request.bind = portal?.bind ?? null;
    } else if (request.type === 'D' && name.startsWith('S'))
      request.described = this.statements.get(name.slice(1))?.sql ?? null;
    else if (request.type === 'C')
      request.undo = (name.startsWith('S') ? this.statements : this.portals).propose(name.slice(1));
  }

  #noteReady(status: string): void {
    const outcome = this.status === 'E' ? 'rollback' : 'commit';
    this.requests.skipsAfter = null;
    this.status = status === 'T' || status === 'E' ? status : 'I';
    if (this.status !== 'I') return;
    this.#endTransaction(outcome);
    this.portals.clear();
  }

  #noteSetting(message: Uint8Array): void {
    const name = readPgName(message);
    if (this.reported.size < maxReported || this.reported.has(name))
      this.reported.set(name, decodePgText(slicePgText(message, pgHeaderBytes + name.length + 1)));
    this.lexing = {
      encoding: this.reported.get('client_encoding') ?? 'UTF8',
      hasEscapes: this.reported.get('standard_conforming_strings') === 'off',
    };
  }

  /** A statement of the client has run. `tag` is its command tag, such as `INSERT 0 1`. */
  #noteRun(request: PgRequest, tag: string): void {
    const { sql, index, bind } = request;
    if (request.type === 'Q') request.index += 1;
    if (tag === 'BEGIN' || tag === 'START TRANSACTION') this.status = 'T';
    else if (tag === 'COMMIT' || tag === 'ROLLBACK' || tag === 'PREPARE TRANSACTION') {
      const statement = sql?.statements[index];
      // ROLLBACK TO has the tag ROLLBACK too, and leaves the transaction open. If the text was not kept, assume
      // ROLLBACK TO: a needless query is better than a missed commit.
      const goesOn = statement === undefined ? tag === 'ROLLBACK' : statement.kind === 'savepoint';
      this.status = goesOn || statement?.chains ? 'T' : 'I';
      if (!goesOn) this.#endTransaction(tag === 'ROLLBACK' ? 'rollback' : 'commit');
    } else if (tag !== 'COMMIT PREPARED') {
      if (/^(?:PREPARE|DEALLOCATE|DISCARD ALL)/.test(tag)) this.#followSqlNames(tag, sql, index);
      this.transaction ??= new PgTransaction(
        (word) => this.#findPrepared(word),
        this.#host.trace === undefined ? null : this.lexing.encoding,
      );
      this.transaction.add({ sql, index, bind, tag });
    }
  }

  /** SQL and the protocol share the names of prepared statements. */
  #followSqlNames(tag: string, sql: PgSql | null, index: number): void {
    this.transaction?.readTexts();
    const words = sql?.statements[index]?.words ?? [];
    const name = unquote((tag === 'PREPARE' ? words[1] : words.at(-1)) ?? '');
    if (tag.endsWith(' ALL')) this.statements.clear();
    else if (name !== '' && this.statements.get(name)?.isDone !== false)
      this.statements.set(name, tag === 'PREPARE' ? { sql, index, bind: null, isDone: true } : undefined);
  }

  #findPrepared(word: string): PgStatement | undefined {
    const prepared = this.statements.get(unquote(word));
    return prepared?.sql?.statements[prepared.index];
  }
}

function unquote(word: string): string {
  return word.startsWith('"') ? word.slice(1, -1).replaceAll('""', '"') : word;
}
