/**
 * The transaction of one write, between two observations of the server's state. Their difference shows the write's position
 * in the log, and whether a follower has acknowledged it. The observations cost no round trip, because they travel with the
 * first statement and with the COMMIT. So `put x 1` is this one request:
 *
 *     SELECT @@gtid_executed, …;                  the state before
 *     SET autocommit = IF(…, 0, -1);              fails on a read-only server, which then skips the rest
 *     INSERT INTO replab_kv …; COMMIT;
 *     ROLLBACK; SET autocommit = 1;               the same end as after a failure
 *     SELECT @@gtid_executed, …                   the state after
 */
import type { LogPoint } from '../../replication/log/log-point.ts';
import { MysqlError, type MysqlAnswer, type MysqlConnection } from './connection.ts';

/** What an engine observes around a write. */
export interface WriteWatch {
  /** The statements that read the state, one in each string. */
  readonly observe: readonly string[];
  /** A session variable that is off during the write. */
  readonly turnsOff?: string | undefined;
  /** Takes the results of `observe`. `mayHaveWritten`: the write has committed, or its rollback was incomplete. */
  compare(
    before: readonly MysqlAnswer[],
    after: readonly MysqlAnswer[],
    mayHaveWritten: boolean,
  ): Promise<WriteTrace>;
}

export interface WriteTrace {
  /** The write has added a transaction to the binary log. */
  readonly hasLogged: boolean;
  readonly point: LogPoint | null;
  /** An offset that the log had reached before the write's transaction. */
  readonly floor: number | undefined;
  /**
   * The commit has waited for its followers. A client is not told when semi-synchronous replication falls back to
   * asynchronous, so this is true only if the server has counted no unacknowledged commit meanwhile.
   */
  readonly hasWaited: boolean;
}

/**
 * Without autocommit, a new transaction begins after each statement that commits by itself, as CREATE TABLE does.
 * `read_only` does not stop an admin, whose write would be an errant transaction on a follower. The invalid value stops it.
 */
const beginIfWritable = "SET autocommit = IF(CONCAT(@@read_only) IN ('0', 'OFF'), 0, -1)";
const errors = { invalidValue: 1231, readOnly: 1290 };

export class WatchedWrite {
  readonly #connection: MysqlConnection;
  readonly #watch: WriteWatch;
  readonly #opening: readonly string[];
  readonly #closing: readonly string[];
  /** The results of `observe`. Null until the transaction has begun. */
  #before: readonly MysqlAnswer[] | null = null;
  /** The results of `#closing`. Null until the transaction has committed. */
  #closed: readonly MysqlAnswer[] | null = null;

  constructor(connection: MysqlConnection, watch: WriteWatch) {
    const { observe, turnsOff } = watch;
    const alsoSet = (value: string): string => (turnsOff === undefined ? '' : `, ${turnsOff} = ${value}`);
    this.#connection = connection;
    this.#watch = watch;
    this.#opening = [...observe, beginIfWritable + alsoSet('OFF')];
    this.#closing = ['ROLLBACK', `SET autocommit = 1${alsoSet('DEFAULT')}`, ...observe];
  }

  /** Runs statements, one in each string. The first call begins the transaction. */
  async ask(...statements: readonly string[]): Promise<readonly MysqlAnswer[]> {
    const { answers, error } = await this.#send(statements);
    if (error !== null) throw error;
    return answers;
  }

  /** Runs the last statements, and commits. After a `MysqlError`, the COMMIT has failed or has not run. */
  async commit(statements: readonly string[]): Promise<void> {
    const { answers, error } = await this.#send([...statements, 'COMMIT', ...this.#closing]);
    const commitEnd = statements.length + 1;
    if (error === null) this.#closed = answers.slice(commitEnd);
    else if (answers.length < commitEnd) throw error;
    else {
      // The write has committed, but its position is unknown. It must be neither refused nor repeated.
      const ending = new Error(error.message, { cause: error });
      this.#connection.close(ending);
      throw ending;
    }
  }

  /** Rolls back what has not committed. Null if the transaction has never begun. */
  async end(): Promise<WriteTrace | null> {
    if (this.#before === null) return null;
    const [rollback, , ...after] = this.#closed ?? (await this.#connection.ask(this.#closing.join(';')));
    // A rollback warns if it has left changes of MyISAM tables.
    return this.#watch.compare(this.#before, after, this.#closed !== null || rollback!.warnings !== 0);
  }

  async #send(statements: readonly string[]): ReturnType<MysqlConnection['askUntilError']> {
    if (this.#before !== null) return this.#connection.askUntilError(statements.join(';'));

    const { answers, error } = await this.#connection.askUntilError(
      [...this.#opening, ...statements].join(';'),
    );
    if (error !== null && answers.length < this.#opening.length)
      throw error.errno === errors.invalidValue
        ? new MysqlError(errors.readOnly, 'the server is read-only')
        : error;
    this.#before = answers.slice(0, this.#watch.observe.length);
    return { answers: answers.slice(this.#opening.length), error };
  }
}
