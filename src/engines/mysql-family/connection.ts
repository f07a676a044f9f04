/**
 * A connection to MySQL or MariaDB, on top of the library `mysql2`. It keeps two failures apart: a refused statement rejects
 * with `MysqlError` and leaves the connection open, and any other error closes it, so that the outcome is unknown.
 */
import { on, once } from 'node:events';
import { connect, type Socket } from 'node:net';
import mysql, {
  type Connection,
  type ConnectionOptions,
  type FieldPacket,
  type QueryError,
  type ResultSetHeader,
} from 'mysql2';
import type { Endpoint, TlsSettings } from '../../cluster/state/attachment.ts';
import type { LongText } from '../../cluster/servers/drivers/long-text.ts';
import { connectionEndings } from '../../cluster/servers/drivers/unanswered.ts';
import { ownMysqlAttribute } from '../../wire/mysql/handshake.ts';
import { prepareLongQuery } from './long-query.ts';

/** The user with which the supervisor and other servers log in. `read_only` does not apply to it. */
export const mysqlAdmin = 'replab_admin';

/** The result of one statement. */
export interface MysqlAnswer {
  readonly fields: readonly FieldPacket[];
  readonly rows: readonly (readonly unknown[])[];
  readonly changed: number;
  /** The number of warnings. Only a result without rows tells it. */
  readonly warnings?: number;
}

export type MysqlRecord = Readonly<Record<string, unknown>>;

/** The server has refused a statement, and the connection is still open. */
export class MysqlError extends Error {
  override name = 'MysqlError';
  readonly errno: number;
  /** The number of statements of the request that gave a result before this error. */
  readonly answered: number;

  constructor(errno: number, message: string, answered = 0) {
    super(message);
    this.errno = errno;
    this.answered = answered;
  }
}

/** The server sends these errors just before it closes the connection, so the outcome of the statement is unknown. */
const endingErrors = new Set([1053, 1153, 1927]);

const tlsFlag = 0x800;
const quitPacket = Uint8Array.of(1, 0, 0, 0, 1);

/** One connection. It connects at once, and runs requests in order. */
export class MysqlConnection {
  readonly #socket: Socket;
  readonly #client: Connection;
  readonly #waiting = new Set<(error: Error) => void>();
  #ending: Error | null = null;

  /**
   * `sendsBytes`: statements and errors have one character for each byte, whatever SET NAMES says.
   * `turnsRaw`: the caller will take over the socket with `turnRaw`. A query may then have only one statement.
   */
  constructor(
    { host, port, user, password, database, tls, asApp }: Endpoint,
    { sendsBytes = false, turnsRaw = false } = {},
  ) {
    this.#socket = connect({ host, port, noDelay: true });
    // mysql2 cannot fall back to a plain connection. This listener sees the greeting first, and turns TLS off if the
    // server lacks it.
    if (tls?.optional !== undefined)
      this.#socket.once('data', (greeting: Buffer) => {
        if (!offersTls(greeting)) delete this.#client.config.ssl;
      });
    this.#client = mysql.createConnection({
      stream: this.#socket,
      ...(tls !== undefined && listTlsOptions(tls)),
      // Only a login without TLS needs the server's RSA key, and such a connection trusts the network anyway.
      allowPublicKeyRetrieval: true,
      user: user ?? '',
      password: password ?? '',
      database: database ?? '',
      charset: sendsBytes ? 'binary' : 'utf8mb4_general_ci',
      // The callers have their own deadlines.
      connectTimeout: 0,
      multipleStatements: !turnsRaw,
      rowsAsArray: true,
      supportBigNumbers: true,
      bigNumberStrings: true,
      dateStrings: true,
      jsonStrings: true,
      connectAttributes: asApp ? {} : { [ownMysqlAttribute]: '1' },
      flags: ['-LOCAL_FILES', '-IGNORE_SPACE', ...(turnsRaw ? ['-CLIENT_QUERY_ATTRIBUTES'] : [])],
    });
    if (sendsBytes) {
      // mysql2 follows SET NAMES, and would then encode each byte as a character.
      const { charsetNumber } = this.#client.config;
      Object.defineProperty(this.#client.config, 'charsetNumber', { get: () => charsetNumber, set() {} });
    }
    this.#client.on('error', (error: Error) => this.close(error));
    this.#socket.once('close', () => this.close(new Error(connectionEndings.byServer)));
  }

  get isOpen(): boolean {
    return this.#ending === null;
  }

  /** Runs statements, and returns one result for each. It ends at the first one that fails. */
  ask(sql: string): Promise<readonly MysqlAnswer[]> {
    return new Promise((resolve, reject) => {
      if (this.#ending !== null) return reject(this.#ending);
      this.#waiting.add(reject);
      let answered = 0;
      this.#client
        .query(sql, (error, results: unknown, fields: unknown) => {
          if (error !== null) return this.#fail(error, reject, answered);
          this.#waiting.delete(reject);
          resolve(listAnswers(results, fields));
        })
        .on('fields', () => (answered += 1));
    });
  }

  /** Like `ask`, but it keeps the results before a refused statement. A query that fails midway leaves a partial result. */
  async askUntilError(sql: string): Promise<{ answers: readonly MysqlAnswer[]; error: MysqlError | null }> {
    const answers: MysqlAnswer[] = [];
    let rows: unknown[][] = [];
    const take = (row: unknown): void => {
      // mysql2 begins a result for a statement without rows too, so its summary replaces that empty result.
      if (Array.isArray(row)) rows.push(row);
      else answers[answers.length - 1] = toSummary(row as ResultSetHeader);
    };
    try {
      await this.stream(sql, take, (fields) => answers.push({ fields, rows: (rows = []), changed: 0 }));
      return { answers, error: null };
    } catch (error) {
      if (error instanceof MysqlError) return { answers, error };
      throw error;
    }
  }

  /**
   * Gives each row to `take`, with the index of its query, and keeps none. It resolves only after the last row.
   * `begin` is called at the start of each result, also of an empty one.
   */
  stream(
    sql: string,
    take: (row: readonly unknown[], fields: MysqlAnswer['fields'], query: number) => void,
    begin?: (fields: MysqlAnswer['fields']) => void,
  ): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#ending !== null) return reject(this.#ending);
      this.#waiting.add(reject);
      let fields: MysqlAnswer['fields'] = [];
      let answered = 0;
      this.#client
        .query(sql)
        .on('fields', (all: unknown) => {
          fields = all as MysqlAnswer['fields'];
          answered += 1;
          begin?.(fields);
        })
        .on('result', (row: unknown) => take(row as readonly unknown[], fields, answered - 1))
        .on('error', (error) => this.#fail(error, reject, answered))
        .on('end', () => {
          // The event also follows an error, which has then rejected the promise.
          this.#waiting.delete(reject);
          resolve();
        });
    });
  }

  /**
   * Runs statements, keeps no row, and returns the number of rows that they have changed. `rest` continues a statement that
   * is too long for one string, and needs `sendsBytes`.
   */
  async execute(start: string, rest?: LongText): Promise<number> {
    const sql = rest === undefined ? start : prepareLongQuery(this.#client, this.#socket, start, rest);
    let changed = 0;
    // For a statement without rows, mysql2 gives its summary in place of a row.
    await this.stream(sql, (row) => (changed += (row as Partial<ResultSetHeader>).affectedRows ?? 0));
    return changed;
  }

  #fail(error: QueryError, reject: (error: Error) => void, answered: number): void {
    if (error.fatal || error.sqlState === undefined || endingErrors.has(error.errno ?? 0))
      return this.close(error);
    this.#waiting.delete(reject);
    reject(new MysqlError(error.errno ?? 0, error.message, answered));
  }

  /** The rows of the last statement. */
  async readRows(sql: string): Promise<MysqlAnswer['rows']> {
    return (await this.ask(sql)).at(-1)!.rows;
  }

  /** Takes the socket from mysql2, which must be idle. It needs a connection without TLS. */
  turnRaw(): { readonly write: (bytes: Uint8Array) => void; readonly read: () => Promise<Uint8Array> } {
    const chunks = on(this.#socket.removeAllListeners('data'), 'data', { close: ['close'] });
    const read = async (): Promise<Uint8Array> => {
      const next = await chunks.next();
      if (next.done === true) throw this.#ending!;
      return next.value[0] as Uint8Array;
    };
    return { write: (bytes) => this.#socket.write(bytes), read };
  }

  /** Ends the session in order, so that the server logs no warning. No statement may be open. */
  async quit(): Promise<void> {
    if (this.#ending !== null) return;
    this.#socket.removeAllListeners('data').end(quitPacket).resume();
    await once(this.#socket, 'close').catch(() => {});
  }

  close(reason = new Error(connectionEndings.byClient)): void {
    if (this.#ending !== null) return;
    this.#ending = reason;
    if (this.#socket.readyState === 'open') this.#socket.resetAndDestroy();
    else this.#socket.destroy();
    for (const reject of this.#waiting) reject(reason);
  }
}

/** `files` has the certificates and the key under the names that mysql2 takes. */
function listTlsOptions({ name, verifies, takesAnyName, ...files }: TlsSettings): ConnectionOptions {
  return {
    host: name,
    ssl: { ...files, rejectUnauthorized: verifies, verifyIdentity: verifies && takesAnyName !== true },
  };
}

/** The flags follow the version, the id of the connection and the first part of the salt. */
function offersTls(greeting: Buffer): boolean {
  const flagsAt = greeting.indexOf(0, 5) + 14;
  return flagsAt + 2 > greeting.length || (greeting.readUInt16LE(flagsAt) & tlsFlag) !== 0;
}

/** mysql2 wraps the results in lists only if there are several. */
function listAnswers(results: unknown, fields: unknown): readonly MysqlAnswer[] {
  const areSeveral = Array.isArray(fields) && (fields[0] === undefined || Array.isArray(fields[0]));
  const allFields = (areSeveral ? fields : [fields]) as readonly (FieldPacket[] | undefined)[];
  const allResults = (areSeveral ? results : [results]) as readonly (unknown[][] | ResultSetHeader)[];
  return allResults.map((result, i) =>
    Array.isArray(result) ? { fields: allFields[i] ?? [], rows: result, changed: 0 } : toSummary(result),
  );
}

function toSummary({ affectedRows, warningStatus }: ResultSetHeader): MysqlAnswer {
  return { fields: [], rows: [], changed: affectedRows, warnings: warningStatus };
}

export function nameColumns({ fields, rows }: MysqlAnswer): readonly MysqlRecord[] {
  return rows.map((row) => Object.fromEntries(fields.map(({ name }, i) => [name, row[i]])));
}
