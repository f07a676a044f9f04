/**
 * Connections to PostgreSQL, on top of the library `pg`. `PgConnection` is one connection, and `PgLine` reconnects.
 * The library's own queries drop all results if a later statement fails, and so can hide a commit. The request classes here
 * keep them: `send('begin; insert …; commit; select 1/0')` gives three results and the error.
 */
import { createConnection, Socket } from 'node:net';
import pg from 'pg';
import { writePieces, type LongText } from '../../cluster/servers/drivers/long-text.ts';
import { maxResult } from '../../replication/requests/limits.ts';
import type { Endpoint } from '../../cluster/state/attachment.ts';
import { createPgClient } from './client.ts';
import { SerialQueue } from '../../lib/serial-queue.ts';
import { finishOpening, useAndClose } from '../../cluster/servers/drivers/closing.ts';
import { PgRawRequest } from './raw-request.ts';

/** The result of one statement. All values are in the text form of PostgreSQL. */
export interface PgResult {
  /** Such as `INSERT 0 1`. */
  readonly tag: string;
  readonly fields: readonly { readonly name: string; readonly dataTypeID: number }[];
  readonly rows: readonly (readonly (string | null)[])[];
  /** Rows were left out because of `isLimited`. */
  readonly more: boolean;
}

export interface PgAnswer {
  /** The statements that have ended without an error. */
  readonly results: readonly PgResult[];
  /** The error that ended the request. The connection is still open. */
  readonly error: pg.DatabaseError | null;
  readonly notices: readonly PgNotice[];
}

type PgNotice = Readonly<Record<'severity' | 'message' | 'routine', string | undefined>>;

type TakeRow = (row: PgResult['rows'][number], fields: PgResult['fields']) => void;

export type PgRow = Readonly<Record<string, string | null>>;

export const quotePgText: (text: string) => string = pg.escapeLiteral;

/** The code of a CancelRequest in the protocol. */
const cancelCode = 80_877_102;

/** One connection to a server. It takes no setting from the `PG*` variables. */
export class PgConnection {
  readonly #endpoint: Endpoint;
  readonly #socket = new Socket();
  readonly #client: pg.Client;
  readonly #closed = new AbortController();
  #notices: PgNotice[] = [];
  readonly #requests = new SerialQueue();

  private constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint;
    this.#client = createPgClient(endpoint, this.#socket);
    this.#client.on('error', () => this.close());
    this.#client.on('end', () => this.close());
    this.#client.on('notice', (notice) => this.#notices.push(notice));
  }

  /** `signal` ends only the attempt to connect. */
  static async open(endpoint: Endpoint, signal: AbortSignal): Promise<PgConnection> {
    const { optional, ...tls } = endpoint.tls ?? {};
    if (optional === undefined) return await PgConnection.#connect(endpoint, signal);

    // As in libpq, `sslmode=prefer` tries TLS first, and `allow` tries it second.
    const withTls = { ...endpoint, tls: tls as Endpoint['tls'] };
    const withoutTls = { ...endpoint, tls: undefined };
    const [first, second] = optional === 'prefer' ? [withTls, withoutTls] : [withoutTls, withTls];
    return await PgConnection.#connect(first, signal).catch(async (error: unknown) => {
      if (isUnreached(error as Error)) throw error;
      return await PgConnection.#connect(second, signal).catch((later: unknown) => {
        throw rateLoginError(later as Error) > rateLoginError(error as Error) ? later : error;
      });
    });
  }

  static async #connect(endpoint: Endpoint, signal: AbortSignal): Promise<PgConnection> {
    signal.throwIfAborted();
    const connection = new PgConnection(endpoint);
    await finishOpening(connection, signal, () => connection.#client.connect());
    return connection;
  }

  get isOpen(): boolean {
    return !this.#closed.signal.aborted;
  }

  /**
   * Sends statements in one message, after all earlier requests. It rejects only if the connection breaks. With `isLimited`,
   * it keeps only the rows that fit into `maxResult`.
   */
  send(sql: string, isLimited = false): Promise<PgAnswer> {
    return this.#submit(new TextRequest(sql, isLimited));
  }

  /** Like `send`, but it gives each row to `take` and keeps none. */
  stream(sql: string, take: TakeRow): Promise<PgAnswer> {
    return this.#submit(new TextRequest(sql, false, take));
  }

  /**
   * Like `send`, for texts with one character for each byte. `rows` is the input of `COPY … FROM stdin`. `rest` continues a
   * statement that is too long for one string.
   */
  sendBytes(
    sql: string,
    rows: Iterable<string>,
    rest: LongText = { bytes: 0, pieces: [] },
  ): Promise<PgAnswer> {
    return this.#submit(new ByteRequest(sql, rows, rest));
  }

  /** Like `sendBytes`, but each statement has its own message, and so its own start time. The server stops at the first error. */
  sendEach(statements: readonly string[]): Promise<PgAnswer> {
    return this.#submit(new PipelineRequest(statements));
  }

  /** Sends messages of the extended protocol and a Sync. `answer` is null if the reply has more than `maxBytes`. */
  async sendMessages(
    messages: Uint8Array,
    maxBytes: number,
  ): Promise<Pick<PgAnswer, 'error'> & Pick<PgRawRequest, 'answer'>> {
    const request = new PgRawRequest(messages, maxBytes);
    const { error } = await this.#submit(request);
    return { error, answer: request.answer };
  }

  #submit(request: TextRequest | PgRawRequest): Promise<PgAnswer> {
    return this.#requests.run(async () => {
      const notices: PgNotice[] = [];
      this.#notices = notices;
      this.#client.query(request);
      const error = await request.ended.promise;
      if (error === null || isStatementError(error)) return { results: request.results, error, notices };
      this.close();
      throw error;
    });
  }

  /** The rows of the last statement. It rejects on any error. */
  async query<R = PgRow>(sql: string): Promise<readonly R[]> {
    const { results, error } = await this.send(sql);
    if (error !== null) throw error;
    return namePgRows(results.at(-1)) as readonly R[];
  }

  /**
   * Asks the server to cancel the running statement. The request needs a connection of its own, which takes the same
   * way as this one. The server closes it when it has sent the signal.
   */
  cancel(): Promise<void> {
    const { processID, secretKey } = this.#client as unknown as Record<'processID' | 'secretKey', number>;
    const message = Buffer.alloc(16);
    for (const [i, word] of [16, cancelCode, processID, secretKey].entries())
      message.writeInt32BE(word, 4 * i);
    const socket = createConnection(this.#endpoint.port, this.#endpoint.host);
    const destroy = (): void => void socket.destroy();
    this.#socket.once('close', destroy);
    socket.on('error', destroy).resume().write(message);
    return new Promise((resolve) => {
      socket.once('close', () => {
        this.#socket.off('close', destroy);
        resolve();
      });
    });
  }

  /** Uses another database of the server. That connection ends at once, because it would block `DROP DATABASE`. */
  visit<T>(database: string, use: (other: PgConnection) => Promise<T>): Promise<T> {
    return PgConnection.use({ ...this.#endpoint, database }, this.#closed.signal, use);
  }

  static async use<T>(
    endpoint: Endpoint,
    signal: AbortSignal,
    use: (other: PgConnection) => Promise<T>,
  ): Promise<T> {
    const other = await PgConnection.open(endpoint, signal);
    return await useAndClose(other, signal, async () => {
      const result = await use(other);
      // The server would log each RST.
      await other.#client.end();
      return result;
    });
  }

  /** Ends the connection in a way that the server does not log. The process does not wait for the server. */
  quit(): void {
    this.#socket.unref();
    void this.#client.end();
  }

  /** Ends the connection with RST. */
  close(): void {
    this.#closed.abort();
    if (this.#socket.destroyed) return;
    const isPlainTcp = this.#endpoint.tls === undefined && !this.#endpoint.host.startsWith('/');
    if (this.#socket.readyState === 'open' && isPlainTcp) this.#socket.resetAndDestroy();
    else this.#socket.destroy();
  }
}

/** A connection that opens at its first use, and again after it has broken. */
export class PgLine {
  readonly #endpoint: Endpoint;
  readonly #setup: string;
  readonly #closed = new AbortController();
  #opening: Promise<PgConnection> | null = null;
  #connection: PgConnection | null = null;

  /** `setup`: statements that run first on each connection. */
  constructor(endpoint: Endpoint, setup = '') {
    this.#endpoint = endpoint;
    this.#setup = setup;
  }

  async connect(): Promise<PgConnection> {
    if (this.#connection?.isOpen === true) return this.#connection;
    this.#opening ??= this.#open().finally(() => (this.#opening = null));
    return await this.#opening;
  }

  async query<R = PgRow>(sql: string): Promise<readonly R[]> {
    return await (await this.connect()).query<R>(sql);
  }

  /** Uses another database. That connection outlasts a break of the line's own. */
  visit<T>(database: string, use: (other: PgConnection) => Promise<T>): Promise<T> {
    return PgConnection.use({ ...this.#endpoint, database }, this.#closed.signal, use);
  }

  close(): void {
    this.#closed.abort();
    this.#connection?.close();
  }

  async #open(): Promise<PgConnection> {
    const signal = AbortSignal.any([this.#closed.signal, AbortSignal.timeout(20_000)]);
    this.#connection = await PgConnection.open(this.#endpoint, signal);
    if (this.#setup !== '') await this.#connection.query(this.#setup);
    return this.#connection;
  }
}

export function namePgRows(result: PgResult | undefined): readonly unknown[] {
  const { fields = [], rows = [] } = result ?? {};
  return rows.map((row) => Object.fromEntries(fields.map(({ name }, i) => [name, row[i]])));
}

function isUnreached(error: NodeJS.ErrnoException): boolean {
  return (
    error instanceof AggregateError ||
    ['connect', 'getaddrinfo'].includes(error.syscall ?? '') ||
    error.message === 'timeout expired'
  );
}

/** Of the attempts with and without TLS, the higher rated error is reported. One caused by that choice rates low. */
function rateLoginError({ message }: Error): number {
  if (message.includes('does not support SSL')) return 0;
  return /pg_hba\.conf|SSL required/.test(message) ? 1 : 2;
}

/** Whether the session survives the error. The severity may be in another language, so the SQLSTATE is checked too. */
function isStatementError(error: Error): error is pg.DatabaseError {
  if (!(error instanceof pg.DatabaseError)) return false;
  return !['FATAL', 'PANIC'].includes(error.severity ?? '') && !/^(?:57P|08)/.test(error.code ?? '');
}

/** A simple query. `pg` calls the `handle…` methods with the messages of the server. */
class TextRequest implements pg.Submittable {
  readonly results: PgResult[] = [];
  readonly ended = Promise.withResolvers<Error | null>();
  readonly #sql: string;
  readonly #remaining: { rows: number; chars: number };
  readonly #take: TakeRow | undefined;
  #fields: PgResult['fields'] = [];
  #rows: (string | null)[][] = [];
  #more = false;

  constructor(sql: string, isLimited: boolean, take?: TakeRow) {
    this.#sql = sql;
    this.#take = take;
    this.#remaining = isLimited ? { ...maxResult } : { rows: Infinity, chars: Infinity };
  }

  submit(connection: pg.Connection): void {
    connection.query(this.#sql);
  }

  handleRowDescription({ fields }: Pick<PgResult, 'fields'>): void {
    this.#fields = fields;
  }

  handleDataRow({ fields }: { readonly fields: (string | null)[] }): void {
    if (this.#take !== undefined) return this.#take(fields, this.#fields);
    this.#more = this.#rows.length > 0 && (this.#remaining.rows <= 0 || this.#remaining.chars <= 0);
    if (this.#more) return;
    this.#rows.push(fields);
    this.#remaining.rows -= 1;
    for (const field of fields) this.#remaining.chars -= field?.length ?? 0;
  }

  handleCommandComplete({ text }: { readonly text: string }): void {
    this.results.push({ tag: text, fields: this.#fields, rows: this.#rows, more: this.#more });
    this.#fields = [];
    this.#rows = [];
    this.#more = false;
  }

  handleCopyInResponse(connection: pg.Connection & { sendCopyFail(reason: string): void }): void {
    connection.sendCopyFail('replab sends no data for COPY');
  }

  /** Each line of `COPY … TO STDOUT` becomes a row. */
  handleCopyData({ chunk }: { readonly chunk: Buffer }): void {
    this.#fields = [{ name: 'line', dataTypeID: pg.types.builtins.TEXT }];
    this.handleDataRow({ fields: [chunk.toString().replace(/\n$/, '')] });
  }

  handleEmptyQuery(): void {}

  handleError(error: Error): void {
    this.ended.resolve(error);
  }

  handleReadyForQuery(): void {
    this.ended.resolve(null);
  }
}

/** `pg` sends only UTF-8, but a dump names its own encoding. */
class ByteRequest extends TextRequest {
  readonly #sql: string;
  readonly #rows: Iterable<string>;
  readonly #rest: LongText;
  #hasFailed = false;

  constructor(sql: string, rows: Iterable<string>, rest: LongText) {
    super('', true);
    this.#sql = sql;
    this.#rows = rows;
    this.#rest = rest;
  }

  override submit(connection: pg.Connection): void {
    if (this.#rest.bytes === 0) void writeMessage(connection, 'Q', `${this.#sql}\0`);
    else void this.#sendLong(connection);
  }

  override handleCopyInResponse(connection: pg.Connection): void {
    void this.#sendRows(connection);
  }

  override handleError(error: Error): void {
    this.#hasFailed = true;
    super.handleError(error);
  }

  async #sendLong(connection: pg.Connection): Promise<void> {
    await writeMessage(connection, 'Q', this.#sql, this.#rest.bytes + 1);
    await writePieces(connection.stream, this.#rest.pieces, ['\0']);
  }

  async #sendRows(connection: pg.Connection): Promise<void> {
    for (const chunk of this.#rows) {
      await writeMessage(connection, 'd', chunk);
      if (this.#hasFailed) return;
    }
    await writeMessage(connection, 'c', '');
  }
}

/** A Bind and an Execute of the unnamed statement, without parameters. */
const bindAndExecute = `B\0\0\0\x0C${'\0'.repeat(8)}E\0\0\0\x09${'\0'.repeat(5)}`;

/** Sends a Parse, a Bind and an Execute for each statement, and one Sync after the last. */
class PipelineRequest extends TextRequest {
  readonly #statements: readonly string[];

  constructor(statements: readonly string[]) {
    super('', true);
    this.#statements = statements;
  }

  override submit(connection: pg.Connection): void {
    connection.stream.cork();
    for (const text of this.#statements) {
      void writeMessage(connection, 'P', `\0${text}\0\0\0`);
      connection.stream.write(bindAndExecute, 'latin1');
    }
    void writeMessage(connection, 'S', '');
    connection.stream.uncork();
  }
}

/**
 * Writes one protocol message. `later`: the number of its bytes that the caller writes afterwards. It never rejects,
 * because `pg` reports a socket error to the running request.
 */
function writeMessage({ stream }: pg.Connection, type: string, bytes: string, later = 0): Promise<unknown> {
  const message = Buffer.from(`${type}\0\0\0\0${bytes}`, 'latin1');
  message.writeInt32BE(message.length - 1 + later, 1);
  return new Promise((resolve) => void stream.write(message, resolve));
}
