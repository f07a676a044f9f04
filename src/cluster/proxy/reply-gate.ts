/**
 * `trap lose-reply --pipeline` takes all replies of a pipeline, also those before its commit. But no message marks a
 * pipeline, and some clients write its commands one by one. So the gate keeps replies back until the client is quiet:
 * only a client that pipelines goes on without them.
 */

/** Each wait slows a client that does not pipeline, so the waits of a connection shrink, and then end. */
const waits = [
  { count: 10, ms: 10 },
  { count: 200, ms: 1 },
] as const;
/** After the trap, the client has this long for each further command. */
const lastWaitMs = 50;
/** A connection that many requests share may never be quiet. After this time, the gate waits only for the server. */
const longestMs = 1000;
const maxBytes = 16 * 2 ** 20;

interface GatedConnection {
  /** The server has not finished all requests that the proxy has got. */
  isWorking(): boolean;
  isInBatch(): boolean;
  pass(bytes: Buffer): void;
}

export class ReplyGate {
  readonly #connection: GatedConnection;
  readonly #kept: Buffer[] = [];
  #keptBytes = 0;
  #keptCommits = 0;
  #sinceMs = 0;
  #waited = 0;
  #timer: NodeJS.Timeout | undefined;
  #finish: (() => void) | null = null;
  #hasMore = false;

  constructor(connection: GatedConnection) {
    this.#connection = connection;
  }

  /** The trap has fired, and the rest of the pipeline runs. */
  get isShut(): boolean {
    return this.#finish !== null;
  }

  /** `isArmed`: such a trap is armed. */
  take(bytes: Buffer, isArmed: boolean): void {
    if (this.isShut) return;
    if (!isArmed && this.#kept.length === 0) {
      this.#keptCommits = 0;
      return this.#connection.pass(bytes);
    }
    if (this.#kept.push(bytes) === 1) this.#sinceMs = performance.now();
    this.#keptBytes += bytes.length;
    if (isArmed && this.#keptBytes <= maxBytes) this.#wait();
    else this.settle();
  }

  noteCommit(): void {
    this.#keptCommits += 1;
    this.#hasMore ||= this.isShut && this.#keptCommits > 1;
  }

  noteRequest(): void {
    this.#hasMore ||= this.isShut;
    if (this.isShut || this.#kept.length > 0) this.#wait();
  }

  /** Drops all replies. `finish` gets null if the commit has travelled alone. */
  shut(hasMore: boolean, finish: (pipeline: { readonly isFirst: boolean } | null) => void): void {
    const isFirst = this.#keptCommits === 0;
    this.#hasMore = this.#kept.splice(0).length > 0 || hasMore;
    this.#finish = () => finish(this.#hasMore ? { isFirst } : null);
    this.#sinceMs = performance.now();
    this.#wait();
  }

  /** Passes the replies on, or after the trap lets the connection end. */
  settle(): void {
    clearTimeout(this.#timer);
    const finish = this.#finish;
    this.#finish = null;
    this.#keptBytes = this.#keptCommits = 0;
    for (const bytes of this.#kept.splice(0)) this.#connection.pass(bytes);
    finish?.();
  }

  #wait(): void {
    clearTimeout(this.#timer);
    const waited = this.#connection.isInBatch() ? 0 : this.#waited;
    const ms = this.isShut ? lastWaitMs : waits.find(({ count }) => waited < count)?.ms;
    const isLate = performance.now() - this.#sinceMs > longestMs;
    if (!this.isShut && (isLate || (ms === undefined && !this.#connection.isWorking()))) return this.settle();
    this.#timer = setTimeout(
      () => {
        if (this.#connection.isWorking()) return this.#wait();
        this.#waited += 1;
        this.settle();
      },
      isLate && !this.#connection.isWorking() ? 0 : ms,
    );
  }
}
