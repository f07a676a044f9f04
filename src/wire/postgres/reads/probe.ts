/**
 * Describes each read at a PostgreSQL standby to the check for stale reads, with the help of *questions*: queries that the
 * proxy injects into the client's session. While the check is off, it sends nothing. For `select * from orders`:
 *
 * 1. `#open` asks which transactions the standby lacks, and for the session's settings.
 * 2. `#follow` sends the read, and keeps a copy of its result.
 * 3. If the standby lacked a commit of the program, `#askAboutTables` asks which tables the read has locked: `orders`.
 * 4. The check judges the read. The end of the result, or the error, waits for that verdict.
 */
import type { Commit } from '../../../model/commit.ts';
import { readLatin1 } from '../../latin1.ts';
import { namesTableOf } from '../../reads/naming.ts';
import {
  answerTooLong,
  maxAnswerBytes,
  type ReadMoment,
  type ReadName,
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

/** How a question is sent. `ask`: inside the client's extended-protocol pipeline. `run`: with its own Sync. */
type AskMethod = 'ask' | 'run';

/** What a read has used. */
interface ReadInputs extends Pick<ReplicaRead, 'tables'>, Pick<PgStandbyFacts, 'settings'> {
  /** Its text, and the definitions of its views and functions. */
  readonly texts: readonly string[];
  /** A clause, if it reads data that change without a commit of the program. */
  readonly unfollowed: string | null;
}

const reading = /^(?:select|with|values|table|\(|execute|declare|fetch|call)$/;
/** A table, column, function, type, schema, key or right that the replica may not have yet, or has in an older form. */
const schemaErrors = /^(?:42(?:P01|P10|P18|501|70[234]|725|80[349]|846|883)|3F000)$/;
/** The routine that refuses a materialized view before its first refresh. The SQLSTATE has many other causes too. */
const unrefreshedRoutine = 'ExecOpenScanRelation';
/** Old rows can cause these, as with `SELECT INTO STRICT` or a division by a count. */
const dataErrors = /^(?:21|22|P0)/;
const setsSearchPath =
  /(?:^set (?:\w+ )?(?:search_path(?: ?=| to)|schema)|set_config\('search_path',)([^/]*)/i;
const maxCursors = 1000;

export class PgReadProbe {
  readonly leader: PgLeaderProbe;
  readonly #exchange: PgExchange;
  readonly #rows = new PgRowDigest();
  readonly #portals = new WeakMap<PgNamed, OpenRead>();
  /** The cursors whose DECLARE was judged as a read, so that their FETCHes are not judged again. */
  readonly #cursors = new Set<string>();
  #last: OpenRead | null = null;
  /** The server is no standby, or has refused a question. */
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

  /** The check is on, and the server may be a standby. PostgreSQL 13 does not report its role: a question finds out. */
  get isOn(): boolean {
    const { host, session } = this.#exchange;
    return host.reads !== undefined && !this.#isOff && session.reported.get('in_hot_standby') !== 'off';
  }

  /** Call this before each message of the client. True: it is a Parse or Bind, and must go to `passParseOrBind`. */
  takes(type: string): boolean {
    if (this.#exchange.host.reads === undefined) return false;
    this.leader.noteMessage();
    this.#exchange.replies.listener ??= this.#noteReply.bind(this);
    return this.isOn && (type === 'P' || type === 'B');
  }

  /**
   * Whether the statement is a read that behaves the same with questions around it. Other statements get no questions,
   * because a question takes the snapshot, after which SET TRANSACTION would fail. `hasNeighbours`: its Query has more
   * statements, which form an implicit transaction block.
   */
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

  /** A read can fail at its Parse, and takes its snapshot at its Bind. So the probe asks before both. */
  *passParseOrBind(message: Uint8Array): PgSteps {
    const exchange = this.#exchange;
    const { session } = exchange;
    // The second string of a Parse is its SQL, and that of a Bind is the name of its statement.
    const secondString = message.indexOf(0, pgHeaderBytes) + 1;
    const named =
      message[0] === 'P'.charCodeAt(0)
        ? { sql: new PgSql(message, secondString, session.lexing), index: 0 }
        : session.statements.get(readPgName(message, secondString));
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
    const rowLimit = message.slice(-4);
    yield* this.#follow(read, () => this.#exchange.send(message), rowLimit);
    return true;
  }

  /** Gets the replies to the client's requests. The types D and d are rows; C and s end a statement. */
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

  /** A read that has passed without questions must not count as right. It is reported with an unknown moment. */
  #noteUnasked(statement: PgStatement | undefined, request: PgRequest): void {
    const { host, session } = this.#exchange;
    if (!this.isOn) return;
    if (statement === undefined) return host.noteUnread('a client reads a cursor that has no statement');
    // The protocol can execute (E) a statement that SQL's PREPARE has created in a Query.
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

  /** Asks before the read, as a later question could see a commit that the read did not. Null: it is not judged. */
  *#open(statement: PgStatement, method: AskMethod): PgSteps<OpenRead | null> {
    const { host, session } = this.#exchange;
    const watch = host.reads;
    if (watch === undefined || session.status === 'E') return null;

    const acknowledged = watch.countAcknowledged();
    const uncommitted = watch.listUncommitted(session.database);
    const rows = yield* this.#ask(pgStandbyQuestion, method);
    const facts = rows && readPgStandbyFacts(rows);
    this.#isOff ||= rows !== null && facts === null;
    if (facts === null) return null;

    // In a repeatable read transaction, the first read's moment counts: a later commit would be invisible at the leader too.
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

  /** Sends a request of the read. Its end waits for the verdict, or the client's next write could change the leader's rows. */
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
    const { watch, statement, moment, hasRun } = read;
    const { session } = this.#exchange;
    const errorCode = request.error && readPgField(request.error, 'C');
    const isLagging = watch.isLate(moment) || read.uncommitted.length > 0;
    // Only a Query or an Execute has a result. An error counts if lag can have caused it.
    const needsVerdict =
      errorCode === null
        ? 'QE'.includes(request.type)
        : schemaErrors.test(errorCode) ||
          readPgField(request.error!, 'R') === unrefreshedRoutine ||
          (isLagging && dataErrors.test(errorCode));
    if (!needsVerdict) return null;
    read.hasRun = true;

    const name = namePgRead(statement, request, session);
    const hasLocks = errorCode === null && (request.type === 'E' || session.status === 'T');
    const method = request.type === 'Q' ? 'run' : 'ask';
    const inputs = yield* this.#askAboutTables(read, name, { hasLocks, isLagging, method });
    if (inputs === null) return null;
    const { tables, texts, settings } = inputs;
    const unfollowed = texts.some((text) => /\bdblink\s*\(/i.test(text))
      ? readsPgForeignData
      : inputs.unfollowed;

    // These are the messages with which the leader repeats the read, or the reason why it cannot.
    let messages: Uint8Array | string;
    // The leader would ask the same other server, so an equal result proves nothing.
    if (unfollowed === readsPgForeignData) messages = unfollowed;
    else if (hasRun) messages = usesPgCursor;
    else if (answer.length > maxAnswerBytes) messages = answerTooLong;
    else messages = findPgRepeatObstacle(statement) ?? buildPgRepeat(request, limit);
    const repeat: PgSuspectRead | string =
      typeof messages === 'string'
        ? messages
        : { database: session.database, settings, text: name.text, request: messages, answer, errorCode };

    return {
      name,
      moment,
      tables,
      error: request.error && readPgField(request.error, 'M'),
      repeat,
      doubt: findPgDoubt(texts),
      ...(unfollowed !== null && { unfollowed }),
      rows: errorCode === null ? this.#rows.last : null,
      // If the locks do not show exactly this read's tables, its texts must name a table of the open write.
      uncommitted: read.uncommitted.filter(
        (commit) => (tables !== null && !read.sharesLocks) || namesTableOf(commit, texts),
      ),
    };
  }

  /** `hasLocks`: the read's transaction is still open, so its locks show its tables. Null: a question has failed. */
  *#askAboutTables(
    { statement, facts }: OpenRead,
    name: ReadName,
    { hasLocks, isLagging, method }: { hasLocks: boolean; isLagging: boolean; method: AskMethod },
  ): PgSteps<ReadInputs | null> {
    const fromText = { tables: null, settings: facts.settings, texts: [name.text], unfollowed: null };
    if (readsNoPgTable(statement, name)) return { ...fromText, tables: [] };
    if (!facts.seesLocks || !hasLocks) return fromText;

    // Materialized views, foreign tables and sequences can be stale even if the standby has all commits of the program.
    const relations = yield* this.#ask(pgUnfollowedQuestion, method);
    if (relations === null) return null;
    if (!isLagging && relations.length === 0) return fromText;

    const sources = new PgSources(name.text);
    const locked = yield* this.#ask(pgReadTablesQuestion, method);
    if (locked === null) return null;
    const customSettings = yield* this.#askAboutSources(sources, method);
    if (customSettings === null) return null;
    return {
      tables: sources.hidesTables ? null : namePgReadTables(locked),
      unfollowed: describePgUnfollowed(relations, (relation) => sources.mayHide(relation)),
      texts: sources.texts,
      settings: [...readPgCustomSettings(customSettings), ...facts.settings],
    };
  }

  /** Completes `sources`, and returns the custom settings that they use. */
  *#askAboutSources(sources: PgSources, method: AskMethod): PgSteps<PgRequest['rows'] | null> {
    for (const question of sources.listQuestions()) {
      const rows = yield* this.#ask(question, method);
      if (rows === null) return null;
      sources.addAnswer(rows);
    }
    const question = askForPgCustomSettings(sources.texts);
    return question === null ? [] : yield* this.#ask(question, method);
  }

  /** Null: the question has failed, as when the client's cancel request hits it. The client then has the error. */
  *#ask(sql: string, method: AskMethod): PgSteps<PgRequest['rows'] | null> {
    const exchange = this.#exchange;
    const request = yield* exchange[method](sql);
    if (request.error === null) return request.rows;
    this.#failed = request;
    exchange.showError(request.error);
    // A cancel request, a conflict with recovery and a lock timeout are transient. Any other error would come again.
    if (!/^(?:57014|40001|55P03)$/.test(readPgField(request.error, 'C') ?? '')) {
      this.#isOff = true;
      exchange.host.noteUnread('a replica refused a question about a read');
    }
    return null;
  }
}
