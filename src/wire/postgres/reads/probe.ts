import type { Commit } from '../../../model/commit.ts';
import { readLatin1 } from '../../latin1.ts';
import { namesTableOf } from '../../reads/naming.ts';
import {
  answerTooLong,
  maxAnswerBytes,
  type ReadMoment,
  type ReadWatch,
  type ReplicaRead,
} from '../../reads/read.ts';
import { ByteBuffer } from '../../buffers.ts';
import type { PgExchange, PgSteps } from '../exchange.ts';
import { pgHeaderBytes, readPgField, readPgName } from '../messages.ts';
import type { PgNamed } from '../names.ts';
import type { PgRequest } from '../requests.ts';
import { PgSql, type PgStatement } from '../statements.ts';
import { PgRowDigest } from './answer.ts';
import { PgLeaderProbe } from './leader.ts';
import { namePgRead } from './naming.ts';
import {
  askForPgCustomSettings,
  describePgUnfollowed,
  namePgReadTables,
  pgReadTablesQuestion,
  pgStandbyQuestion,
  pgUnfollowedQuestion,
  readPgCustomSettings,
  readPgStandbyFacts,
  readsPgForeignData,
  type PgStandbyFacts,
} from './questions.ts';
import {
  buildPgRepeat,
  findPgDoubt,
  findPgRepeatObstacle,
  readsNoPgTable,
  usesPgCursor,
  type PgSuspectRead,
} from './repeatable.ts';
import { PgSources } from './sources.ts';

interface OpenRead {
  readonly watch: ReadWatch;
  readonly statement: PgStatement;
  readonly facts: PgStandbyFacts;
  readonly moment: ReadMoment;
  /** The writes of the program's open transactions when the read came. */
  readonly uncommitted: readonly Commit[];
  /** Its transaction also holds the locks of earlier statements. */
  readonly sharesLocks: boolean;
  /** Its portal has already given rows. */
  hasRun: boolean;
}

const reading = /^(?:select|with|values|table|\(|execute|declare|fetch|call)$/;
/** A table, column, function, type, schema, key or right that the replica may not have yet, or has in an older form. */
const schemaErrors = /^(?:42(?:P01|P10|P18|501|70[234]|725|80[349]|846|883)|3F000)$/;
/** This function of the server refuses a materialized view before its first refresh. Its SQLSTATE has many other causes. */
const unrefreshedRoutine = 'ExecOpenScanRelation';
/** Old rows can cause these, as with `SELECT INTO STRICT` or a division by a count. */
const dataErrors = /^(?:21|22|P0)/;
const setsSearchPath =
  /(?:^set (?:\w+ )?(?:search_path(?: ?=| to)|schema)|set_config\('search_path',)([^/]*)/i;
const maxCursors = 1000;

/** Looks at each read of a session at a standby while the check for stale reads is on. README.md has the rules. */
export class PgReadProbe {
  readonly leader: PgLeaderProbe;
  readonly #exchange: PgExchange;
  readonly #rows = new PgRowDigest();
  readonly #portals = new WeakMap<PgNamed, OpenRead>();
  /** Their DECLARE stands for each FETCH. */
  readonly #cursors = new Set<string>();
  #last: OpenRead | null = null;
  #isOff = false;
  /** The replies to the request that the probe has sent. */
  #answer: ByteBuffer | null = null;
  /** Those replies have a row. */
  #progress = { hasRows: false };
  /** A question that has failed, and with it the client's statement. */
  #failed: PgRequest | null = null;

  constructor(exchange: PgExchange) {
    this.#exchange = exchange;
    this.leader = new PgLeaderProbe(exchange);
  }

  /** False while the check is off. */
  get isAtLeader(): boolean {
    const { host, session } = this.#exchange;
    const role = session.reported.get('in_hot_standby');
    return host.reads !== undefined && (role === undefined ? this.#last === null : role === 'off');
  }

  /** Version 13 does not report its role, so the first question finds it out. */
  get isOn(): boolean {
    const { host, session } = this.#exchange;
    return host.reads !== undefined && !this.#isOff && session.reported.get('in_hot_standby') !== 'off';
  }

  /** Call this before each message of the client. True: give it to `passParseOrBind`. */
  takes(type: string): boolean {
    if (this.#exchange.host.reads === undefined) return false;
    this.leader.noteMessage();
    this.#exchange.replies.listener ??= this.#noteReply.bind(this);
    return this.isOn && (type === 'P' || type === 'B');
  }

  /** Whether the statement is a read that works the same between hidden questions. Neighbours in a Query form a block. */
  watches(statement: PgStatement | undefined, hasNeighbours = false): statement is PgStatement {
    if (statement === undefined || !this.#isRead(statement)) return false;
    const isInBlock = hasNeighbours || this.#exchange.session.status !== 'I';
    return (
      statement.kind === 'data' || isInBlock || /^declare .* with hold /i.test(statement.wording.pattern)
    );
  }

  /** Runs one statement of a Query. The result has an error if the client has got one. */
  *runStatement(statement: PgStatement, send: () => PgRequest): PgSteps<PgRequest> {
    this.#failed = null;
    const read = this.watches(statement) ? yield* this.#open(statement, 'run') : null;
    if (read === null) return this.#failed ?? (yield* this.#exchange.finish(send()));
    const request = yield* this.#follow(read, send);
    return this.#failed ?? request;
  }

  /** A read can fail at its Parse, and takes its snapshot at its Bind. */
  *passParseOrBind(message: Uint8Array): PgSteps {
    const exchange = this.#exchange;
    const { session } = exchange;
    const second = message.indexOf(0, pgHeaderBytes) + 1;
    const named =
      message[0] === 'P'.charCodeAt(0)
        ? { sql: new PgSql(message, second, session.lexing), index: 0 }
        : session.statements.get(readPgName(message, second));
    const statement = named?.sql?.statements[named.index];
    const canAsk = yield* exchange.drain();
    const read = canAsk && this.watches(statement) ? yield* this.#open(statement, 'ask') : null;
    if (read === null) exchange.send(message);
    else this.#portals.set(yield* this.#follow(read, () => exchange.send(message)), read);
  }

  /** False if the portal is no read; the caller then sends the message. */
  *passExecute(portal: PgNamed | undefined, message: Uint8Array): PgSteps<boolean> {
    const read = portal && this.#portals.get(portal);
    if (read === undefined || !(yield* this.#exchange.drain())) return false;
    yield* this.#follow(read, () => this.#exchange.send(message), message.slice(-4));
    return true;
  }

  /** Gets the replies to the client's requests. */
  #noteReply(request: PgRequest, type: string, bytes: Uint8Array, isEnd: boolean): void {
    this.#rows.add(type, bytes, isEnd);
    if (this.#answer !== null) {
      this.#progress.hasRows ||= type === 'D' || type === 'd';
      if (this.#answer.length <= maxAnswerBytes) this.#answer.add(bytes);
      return;
    }
    if (!isEnd || (type !== 'C' && type !== 's')) return;
    const statement = request.sql?.statements[request.index];
    const path = setsSearchPath.exec(statement?.wording.text ?? '')?.[1];
    if (path !== undefined) this.#exchange.session.searchPath = path.replaceAll(/['" ]/g, '');
    if (!this.isAtLeader) this.#noteUnasked(statement, request);
    else if (statement !== undefined)
      this.leader.noteRun(statement, request, this.#isRead(statement) ? this.#rows.last : null);
  }

  /** A read that has passed without questions must not count as right. */
  #noteUnasked(statement: PgStatement | undefined, request: PgRequest): void {
    const { host, session } = this.#exchange;
    if (!this.isOn) return;
    if (statement === undefined) return host.noteUnread('a client reads a cursor that has no statement');
    const isPrepared = statement.words[0] === 'prepare' && request.sql!.message[0] === 'Q'.charCodeAt(0);
    if (!this.#isRead(statement) && !(isPrepared && request.type === 'E')) return;
    const name = namePgRead(statement, request, session);
    const repeat = findPgRepeatObstacle(statement) ?? 'replab could not ask about it in its transaction';
    const tables = readsNoPgTable(statement, name) ? [] : null;
    host.reads?.judge(
      { name, moment: null, tables, error: null, repeat, doubt: null, rows: null, uncommitted: [] },
      () => {},
    );
  }

  #isRead({ words, wording, bytes }: PgStatement): boolean {
    // A repeat of any other COPY would write a file, or run a program.
    if (words[0] === 'copy')
      return /\bto\s+stdout\b/i.test(
        wording.text.endsWith('…') ? readLatin1(bytes.subarray(-200)) : wording.pattern,
      );
    if (words[0] === 'fetch') return !this.#cursors.has(wording.text.split(' ').at(-1)!.toLowerCase());
    return reading.test(words[0]!);
  }

  /** This asks before the read, because the standby may replay a commit while the read runs. */
  *#open(statement: PgStatement, way: 'ask' | 'run'): PgSteps<OpenRead | null> {
    const { host, session } = this.#exchange;
    const watch = host.reads;
    if (watch === undefined || session.status === 'E') return null;
    const acknowledged = watch.countAcknowledged();
    const uncommitted = watch.listUncommitted(session.database);
    const rows = yield* this.#ask(pgStandbyQuestion, way);
    const facts = rows && readPgStandbyFacts(rows);
    this.#isOff ||= rows !== null && facts === null;
    if (facts === null) return null;
    // A later commit would be invisible to this transaction at the leader too.
    const isShared =
      facts.sharedSnapshot !== null && facts.sharedSnapshot === this.#last?.facts.sharedSnapshot;
    const moment = isShared
      ? this.#last!.moment
      : { acknowledged, database: session.database, replay: facts.replay };
    if (this.#cursors.size >= maxCursors) this.#cursors.clear();
    if (statement.words[0] === 'declare') this.#cursors.add((statement.words[1] ?? '').toLowerCase());
    const sharesLocks = session.transaction !== null;
    return (this.#last = { watch, statement, facts, moment, uncommitted, sharesLocks, hasRun: false });
  }

  /** Sends a request of the read, and holds the end of its answer until the verdict. */
  *#follow(read: OpenRead, send: () => PgRequest, limit?: Uint8Array): PgSteps<PgRequest> {
    const exchange = this.#exchange;
    const answer = (this.#answer = new ByteBuffer());
    exchange.replies.hold('outcome');
    const request = send();
    const progress = (this.#progress = { hasRows: false });
    const name = namePgRead(read.statement, request, exchange.session);
    const tables = readsNoPgTable(read.statement, name) ? [] : null;
    const end = read.watch.begin({ name, moment: read.moment, tables, hasRows: () => progress.hasRows });
    yield* exchange.finish(request);
    this.#answer = null;
    const described = yield* this.#describe(read, request, answer.take(), limit);
    if (described !== null || !progress.hasRows) end();
    let isJudged = false;
    const resume = (): void => {
      isJudged = true;
      exchange.wake();
    };
    if (described !== null && read.watch.judge(described, resume)) yield () => isJudged;
    exchange.replies.hold('results');
    return request;
  }

  /** Null if there is nothing to judge. */
  *#describe(
    read: OpenRead,
    request: PgRequest,
    answer: Uint8Array,
    limit: Uint8Array | undefined,
  ): PgSteps<ReplicaRead | null> {
    const { watch, statement, facts, moment, hasRun } = read;
    const { session } = this.#exchange;
    const errorCode = request.error && readPgField(request.error, 'C');
    const isLate = watch.isLate(moment) || read.uncommitted.length > 0;
    const counts =
      errorCode === null
        ? 'QE'.includes(request.type)
        : schemaErrors.test(errorCode) ||
          readPgField(request.error!, 'R') === unrefreshedRoutine ||
          (isLate && dataErrors.test(errorCode));
    if (!counts) return null;
    read.hasRun = true;
    const name = namePgRead(statement, request, session);
    let tables: readonly string[] | null = readsNoPgTable(statement, name) ? [] : null;
    let { settings } = facts;
    let texts = [name.text];
    const hasLocks = errorCode === null && (request.type === 'E' || session.status === 'T');
    const way = request.type === 'Q' ? 'run' : 'ask';
    const canAsk = tables === null && facts.seesLocks && hasLocks;
    const relations = canAsk ? yield* this.#ask(pgUnfollowedQuestion, way) : [];
    if (relations === null) return null;
    let unfollowed: string | null = null;
    if (canAsk && (isLate || relations.length > 0)) {
      const sources = new PgSources(name.text);
      const locked = yield* this.#ask(pgReadTablesQuestion, way);
      const custom = locked && (yield* this.#askAboutSources(sources, way));
      if (locked === null || custom === null) return null;
      tables = sources.hidesTables ? null : namePgReadTables(locked);
      unfollowed = describePgUnfollowed(relations, (relation) => sources.mayHide(relation));
      texts = sources.texts;
      settings = [...readPgCustomSettings(custom), ...settings];
    }
    if (texts.some((text) => /\bdblink\s*\(/i.test(text))) unfollowed = readsPgForeignData;
    const obstacle = hasRun
      ? usesPgCursor
      : answer.length > maxAnswerBytes
        ? answerTooLong
        : findPgRepeatObstacle(statement);
    // The leader would ask the same other server, so an equal answer proves nothing.
    const messages =
      unfollowed === readsPgForeignData ? unfollowed : (obstacle ?? buildPgRepeat(request, limit));
    return {
      name,
      moment,
      tables,
      error: request.error && readPgField(request.error, 'M'),
      repeat:
        typeof messages === 'string'
          ? messages
          : ({
              database: session.database,
              settings,
              text: name.text,
              request: messages,
              answer,
              errorCode,
            } as PgSuspectRead),
      doubt: findPgDoubt(texts),
      ...(unfollowed !== null && { unfollowed }),
      rows: errorCode === null ? this.#rows.last : null,
      uncommitted: read.uncommitted.filter(
        (commit) => (tables !== null && !read.sharesLocks) || namesTableOf(commit, texts),
      ),
    };
  }

  /** Completes `sources`, and returns the custom settings that they use. */
  *#askAboutSources(sources: PgSources, way: 'ask' | 'run'): PgSteps<PgRequest['rows'] | null> {
    for (const question of sources.listQuestions()) {
      const rows = yield* this.#ask(question, way);
      if (rows === null) return null;
      sources.addAnswer(rows);
    }
    const question = askForPgCustomSettings(sources.texts);
    return question === null ? [] : yield* this.#ask(question, way);
  }

  /** Null: the question has failed, as when the client's cancel request hits it. The client then has the error. */
  *#ask(sql: string, way: 'ask' | 'run'): PgSteps<PgRequest['rows'] | null> {
    const exchange = this.#exchange;
    const request = yield* exchange[way](sql);
    if (request.error === null) return request.rows;
    this.#failed = request;
    exchange.showError(request.error);
    if (!/^(?:57014|40001|55P03)$/.test(readPgField(request.error, 'C') ?? '')) {
      this.#isOff = true;
      exchange.host.noteUnread('a replica refused a question about a read');
    }
    return null;
  }
}
