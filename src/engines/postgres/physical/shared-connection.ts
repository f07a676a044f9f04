import type { Endpoint } from '../../../cluster/state/attachment.ts';
import { SerialQueue } from '../../../lib/serial-queue.ts';
import { PgConnection } from '../connection.ts';

/** An idle connection ends soon, because `DROP DATABASE` waits for it. */
const limitsMs = { turn: 20_000, idle: 300 };

/** A connection that its users take in turns. No transaction, lock or setting outlasts a turn. */
export class SharedPgConnection {
  /** The number of turns that have not ended. */
  load = 0;
  readonly #endpoint: Endpoint;
  readonly #turns = new SerialQueue();
  #open: { readonly key: string; readonly connection: PgConnection } | null = null;
  #timer: NodeJS.Timeout | undefined;

  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint;
  }

  /**
   * Runs `work` in its turn. `customSettings` names the settings, such as `app.tenant`, that it will set. A different
   * list needs a new session: once a session has set such a name, it reads as empty and no longer as null.
   */
  use<T>(
    database: string,
    customSettings: readonly string[],
    work: (connection: PgConnection) => Promise<T>,
  ): Promise<T> {
    this.load += 1;
    const turn = this.#turns.run(async () => {
      const connection = await this.#connect(database, JSON.stringify([database, ...customSettings]));
      this.#timer = setTimeout(() => connection.close(), limitsMs.turn);
      try {
        return await work(connection);
      } finally {
        // An advisory lock of the session outlasts the rollback.
        for (const sql of ['rollback', 'discard all'])
          await connection.query(sql).catch(() => connection.close());
        clearTimeout(this.#timer);
        this.#timer = setTimeout(() => this.#quit(), limitsMs.idle).unref();
      }
    });
    return turn.finally(() => (this.load -= 1));
  }

  close(): void {
    void this.#turns.close();
    this.#open?.connection.close();
  }

  async #connect(database: string, key: string): Promise<PgConnection> {
    clearTimeout(this.#timer);
    if (this.#open?.key === key && this.#open.connection.isOpen) return this.#open.connection;
    this.#quit();
    const connection = await PgConnection.open(
      { ...this.#endpoint, database },
      AbortSignal.timeout(limitsMs.turn),
    );
    this.#open = { key, connection };
    return connection;
  }

  #quit(): void {
    this.#open?.connection.quit();
    this.#open = null;
  }
}
