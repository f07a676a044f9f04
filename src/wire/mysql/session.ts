/**
 * Tracks the state that a MySQL server has for one session, from the messages of both sides: status flags, the open
 * transaction, prepared statements, temporary tables and settings. It changes no message.
 *
 * The proxy needs this state to predict commits. For example, after `begin` and an INSERT, `transaction` has the INSERT,
 * and `wouldCommit` is true for `commit`, but also for `create table`, which commits implicitly. The patterns here match a
 * statement's `outline`: its start in lower case, with single spaces and without comments.
 */
import { findMysqlGrammar } from '../../lib/sql/mysql.ts';
import { listWords } from '../../lib/sql/split.ts';
import { readLatin1 } from '../latin1.ts';
import { readUtf8 } from '../utf8.ts';
import { MysqlCatalog } from './catalog.ts';
import { MysqlHandshake } from './handshake.ts';
import { findTemporaryTables } from './names.ts';
import { keptMysqlBytes } from './packets.ts';
import { skipMysqlAttributes, type MysqlPrepared } from './parameters.ts';
import { mysqlCommands as commands, MysqlFields, mysqlStatus, type MysqlOk } from './protocol.ts';
import type { MysqlRequest } from './request.ts';
import { MysqlStatement, splitMysqlQuery, type MysqlLexing } from './statement.ts';
import { MysqlTransaction } from './transaction.ts';

/** All connections of a proxy share this count of the changes of the schema, so that each reads its catalog again. */
export interface MysqlSchemaClock {
  changes: number;
}

/** A deadlock and a conflict under snapshot isolation roll the whole transaction back. */
export const mysqlRollbackErrors: ReadonlySet<number | null> = new Set([1020, 1213]);
export const mysqlSyntaxError = 1064;
/** For MariaDB this id means the last prepared statement, so that a client can run it before it has got its real id. */
const lastPrepared = 0xffff_ffff;
const maxPreparedBytes = 32 * 2 ** 20;
const maxTemporaryTables = 1000;
/** `set autocommit = 1` for the session, but not for `@autocommit` or `global autocommit`. */
const enablesAutocommit = /^set\b.*(?<![^@]@|global.|\w)autocommit ?:?= ?'?(?:1|on|true|default)\b/;

export class MysqlSession {
  readonly handshake = new MysqlHandshake();
  readonly clock: MysqlSchemaClock;
  /** As in the last reply. */
  status: number = mysqlStatus.autocommit;
  transaction = new MysqlTransaction();
  catalog = new MysqlCatalog();
  /** The value of `clock.changes` when the catalog was loaded; null if it may be out of date. */
  catalogAt: number | null = null;
  /** Null until the proxy has asked, and after the client may have changed them. */
  settings: { readonly logsRows: boolean } | null = null;
  hasAnsiQuotes = false;
  /** The server reports GTIDs only because the proxy has asked for them. */
  hidesGtids = false;
  hasLockedTables = false;
  /** SET TRANSACTION has configured the next transaction, so a query of the proxy must not begin one. */
  awaitsTransaction = false;
  readonly temporaryTables = new Set<string>();
  readonly #prepared = new Map<number, MysqlPrepared>();
  #preparedBytes = 0;
  #lastPreparedId = 0;

  constructor(clock: MysqlSchemaClock) {
    this.clock = clock;
  }

  get isInTransaction(): boolean {
    return (this.status & mysqlStatus.inTransaction) !== 0;
  }

  /** The next statement commits by itself. */
  get isInAutocommit(): boolean {
    return !this.isInTransaction && (this.status & mysqlStatus.autocommit) !== 0;
  }

  get lexing(): MysqlLexing {
    const { hasAnsiQuotes, handshake } = this;
    const mode =
      this.status & mysqlStatus.noBackslashEscapes ? 'NO_BACKSLASH_ESCAPES' : hasAnsiQuotes ? 'ANSI' : '';
    return { grammar: findMysqlGrammar(mode), hasAnsiQuotes, database: handshake.database };
  }

  /** Whether the statement would commit the open transaction. A procedure may do so too: see `MysqlEffect`. */
  wouldCommit({ kind, outline }: MysqlStatement): boolean {
    if (kind === 'commit' || kind === 'commit-write' || kind === 'schema') return true;
    if (outline.startsWith('unlock ')) return this.hasLockedTables;
    return (this.status & mysqlStatus.autocommit) === 0 && enablesAutocommit.test(outline);
  }

  /** The index at which the SQL of a COM_QUERY begins. */
  findSql(payload: Uint8Array): number {
    return this.handshake.hasQueryAttributes ? skipMysqlAttributes(payload) : 1;
  }

  /** `payload` has the id of the statement behind its command. */
  findPrepared(payload: Uint8Array): MysqlPrepared | undefined {
    return this.#prepared.get(this.#readId(payload));
  }

  /** The limit of memory was exceeded, so later prepared statements are unknown. */
  get hasForgotten(): boolean {
    return this.#preparedBytes > maxPreparedBytes;
  }

  notePrepared({ payload, view }: MysqlRequest, id: number, parameterCount: number): void {
    this.#lastPreparedId = id;
    if (this.hasForgotten) return;
    const statement = new MysqlStatement(payload.subarray(1), this.lexing);
    const sql = view === 'held' ? payload.subarray(1) : null;
    this.#prepared.set(id, { statement, sql, parameterCount, types: [], longData: new Set() });
    this.#preparedBytes += statement.size + (sql?.length ?? 0);
  }

  /** For a command that gets no reply. */
  noteUnanswered({ command, payload }: MysqlRequest): void {
    const prepared = this.findPrepared(payload);
    if (prepared === undefined) return;
    if (command === commands.sendLongData) prepared.longData.add(new MysqlFields(payload, 5).readInt(2));
    if (command !== commands.closeStatement) return;
    if (!this.hasForgotten) this.#preparedBytes -= prepared.statement.size + (prepared.sql?.length ?? 0);
    this.#prepared.delete(this.#readId(payload));
  }

  /** `rows` is null for an OK packet without a result set. */
  noteResult(request: MysqlRequest, ok: MysqlOk, rows: number | null): void {
    const statement = this.#findStatement(request);
    // The result sets of a procedure come before its own OK packet.
    if (statement?.kind === 'call' && rows !== null && ok.status & mysqlStatus.moreResults) return;
    if (statement === undefined) this.#followCommand(request);
    else {
      request.statements!.shift();
      request.hasMatched = statement.kind !== 'write' || hasMatched(statement, ok, rows);
      this.#followStatement(statement, request);
    }
    this.status =
      ok.status & (mysqlStatus.inTransaction | mysqlStatus.autocommit | mysqlStatus.noBackslashEscapes);
    if (!this.isInTransaction) this.#endTransaction();
  }

  /** An error packet has no status flags, so this guesses whether a transaction is open. The next reply corrects it. */
  noteError(request: MysqlRequest, errno: number): void {
    const statement = this.#findStatement(request);
    if (request.command === commands.prepare) this.#lastPreparedId = 0;
    if (statement === undefined || errno === mysqlSyntaxError) return;
    if (statement.kind === 'schema') this.clock.changes += 1;
    if (mysqlRollbackErrors.has(errno) || this.wouldCommit(statement)) {
      this.status &= ~mysqlStatus.inTransaction;
      this.#endTransaction();
    } else if (!this.isInAutocommit || statement.kind === 'call') {
      if (!this.isInAutocommit) this.status |= mysqlStatus.inTransaction;
      if (statement.kind === 'call')
        this.transaction.add({ statement, hasMatched: true, parameters: request.parameters });
    }
  }

  #readId(payload: Uint8Array): number {
    const id = new MysqlFields(payload, 1).readInt(4);
    return id === lastPrepared ? this.#lastPreparedId : id;
  }

  #findStatement(request: MysqlRequest): MysqlStatement | undefined {
    if (!request.runsSql || request.view === 'hidden') return undefined;
    const statements = (request.statements ??= this.#listStatements(request));
    if (statements.length === 0) statements.push(new MysqlStatement(null, this.lexing));
    return statements[0];
  }

  #listStatements({ command, payload }: MysqlRequest): MysqlStatement[] {
    if (command !== commands.query) {
      const prepared = this.findPrepared(payload);
      prepared?.longData.clear();
      return prepared === undefined ? [] : [prepared.statement];
    }
    const { lexing } = this;
    const sql = payload.subarray(this.findSql(payload.subarray(0, keptMysqlBytes)));
    if (!this.handshake.allowsMultiStatements) return [new MysqlStatement(sql, lexing)];
    return Array.from(
      splitMysqlQuery(sql, () => lexing.grammar),
      ({ from, to }) => new MysqlStatement(sql.subarray(from, to), lexing),
    );
  }

  #followCommand({ command, payload }: MysqlRequest): void {
    const { handshake } = this;
    if (command === commands.useDatabase) handshake.database = readUtf8(payload.subarray(1));
    else if (command === commands.setOption) handshake.allowsMultiStatements = payload[1] === 0;
    else if (command === commands.changeUser || command === commands.resetConnection) {
      if (command === commands.changeUser) {
        handshake.readDatabase(payload, 1);
        this.catalogAt = null;
      }
      this.settings = null;
      this.hidesGtids = this.hasLockedTables = this.awaitsTransaction = false;
      this.temporaryTables.clear();
      this.#prepared.clear();
      this.#preparedBytes = 0;
    }
  }

  #followStatement(statement: MysqlStatement, { hasMatched: matched, parameters }: MysqlRequest): void {
    const { kind, outline } = statement;
    if (kind === 'rollback' || this.wouldCommit(statement)) this.#endTransaction();
    if (outline.startsWith('set')) this.#followSet(outline);
    else this.awaitsTransaction = false;
    if (kind === 'read' || kind === 'write' || kind === 'call')
      this.transaction.add({ statement, hasMatched: matched, parameters });
    else if (kind === 'savepoint') this.transaction.followSavepoint(outline);
    else if (/^(?:lock table|unlock|begin|start transaction)/.test(outline))
      this.hasLockedTables = outline.startsWith('lock');
    else if (/^use\b/.test(outline)) this.#followUse(statement);
    else if (kind === 'temporary' || /^drop tables?\b/.test(outline)) this.#followTemporaryTables(statement);
    if (kind === 'schema') this.clock.changes += 1;
  }

  #followUse({ sql, lexing }: MysqlStatement): void {
    const text = sql.slice(0, 1000);
    const [, word = ''] = listWords(text, lexing.grammar, 2);
    // `listWords` keeps the case only of a name in backticks, so the name is taken from the text.
    const at = text.toLowerCase().lastIndexOf(word.toLowerCase());
    this.handshake.database = text.slice(at, at + word.length).replace(/^[`"](.*).$/, '$1');
  }

  #followTemporaryTables(statement: MysqlStatement): void {
    for (const name of findTemporaryTables(statement)) {
      if (statement.outline.startsWith('drop')) this.temporaryTables.delete(name);
      else if (this.temporaryTables.size < maxTemporaryTables) this.temporaryTables.add(name);
    }
  }

  #followSet(outline: string): void {
    this.awaitsTransaction ||= /^set transaction\b|@@(?:tx|transaction)_\w+ ?:?=/.test(outline);
    // The next statement is parsed before the proxy can ask for the settings again, so ANSI_QUOTES is taken from this text.
    const [, sqlMode] = /(?:^set|,|session|local)[ .@]*sql_mode ?:?= ?'([^']*)'/.exec(outline) ?? [];
    if (sqlMode !== undefined) this.hasAnsiQuotes = sqlMode.includes('ansi');
    if (/session_track|sql_mode|binlog_format/.test(outline)) this.settings = null;
    if (/session_track(?:_gtids|.*(?:last_gtid|'\*'))/.test(outline)) this.hidesGtids = false;
  }

  #endTransaction(): void {
    if (!this.transaction.isEmpty) this.transaction = new MysqlTransaction();
  }
}

/**
 * Whether a write has found a row. As on PostgreSQL, a row counts even if its values stay the same. `affected` may then be
 * 0, and only the text of the reply tells: `Rows matched: 1  Changed: 0`.
 */
function hasMatched(statement: MysqlStatement, { affected, info }: MysqlOk, rows: number | null): boolean {
  if (affected > 0 || rows !== null) return (rows ?? affected) > 0;
  const [found] = /\d+/.exec(readLatin1(info)) ?? [];
  if (/^(?:update|with)\b/.test(statement.outline)) return Number(found) > 0;
  return found !== '0' && /\bon duplicate key update\b/i.test(statement.wording.pattern);
}
