/**
 * `trap lose-reply --pipeline` drops all replies of a pipeline, also those before the commit at which it fires. But no message
 * marks a pipeline, and some clients write its commands one by one. So while such a trap is armed, this gate keeps replies
 * back until the client is quiet: only a client that pipelines goes on without them.
 *
 * For example, a client sends `SET a`, `SET b` and `SET c` without waiting, and the trap fires at `SET b`. The reply to `SET a`
 * is still in the gate, and is dropped. The gate is then shut: `SET c` still runs, and then the connection breaks.
 */

/**
 * How long the client has to be quiet. Each wait slows a client that does not pipeline. So the first 10 waits of a
 * connection take 10 ms, those up to the 200th take 1 ms, and later ones no time.
 */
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
  /** The client is in the middle of a batch of commands. */
  isInBatch(): boolean;
  pass(bytes: Buffer): void;
}

export class ReplyGate {
  readonly #connection: GatedConnection;
  readonly #heldReplies: Buffer[] = [];
  #heldBytes = 0;
  #heldCommits = 0;
  #sinceMs = 0;
  #finishedWaits = 0;
  #timer: NodeJS.Timeout | undefined;
  /** Set while the gate is shut. */
  #finish: (() => void) | null = null;
  /** The commit at which the trap fired was a part of a pipeline. */
  #isPipeline = false;

  constructor(connection: GatedConnection) {
    this.#connection = connection;
  }

  /** The trap has fired, and the rest of the pipeline runs. */
  get isShut(): boolean {
    return this.#finish !== null;
  }

  /** Takes a reply on its way to the client. `isArmed`: a trap with `--pipeline` is armed. */
  take(bytes: Buffer, isArmed: boolean): void {
    if (this.isShut) return;
    if (!isArmed && this.#heldReplies.length === 0) {
      this.#heldCommits = 0;
      return this.#connection.pass(bytes);
    }
    if (this.#heldReplies.length === 0) this.#sinceMs = performance.now();
    this.#heldReplies.push(bytes);
    this.#heldBytes += bytes.length;
    if (isArmed && this.#heldBytes <= maxBytes) this.#wait();
    else this.settle();
  }

  noteCommit(): void {
    this.#heldCommits += 1;
    this.#isPipeline ||= this.isShut && this.#heldCommits > 1;
  }

  noteRequest(): void {
    this.#isPipeline ||= this.isShut;
    if (this.isShut || this.#heldReplies.length > 0) this.#wait();
  }

  /**
   * Drops all replies, because the trap has fired. `hasMore`: further requests wait. `finish` is called when the client is
   * quiet, with null if the commit was in no pipeline. `isFirst`: no commit of the pipeline came before it.
   */
  shut(hasMore: boolean, finish: (pipeline: { readonly isFirst: boolean } | null) => void): void {
    const isFirst = this.#heldCommits === 0;
    this.#isPipeline = this.#heldReplies.splice(0).length > 0 || hasMore;
    this.#finish = () => finish(this.#isPipeline ? { isFirst } : null);
    this.#sinceMs = performance.now();
    this.#wait();
  }

  /** Passes the replies on, or after the trap lets the connection end. */
  settle(): void {
    clearTimeout(this.#timer);
    const finish = this.#finish;
    this.#finish = null;
    this.#heldBytes = this.#heldCommits = 0;
    for (const bytes of this.#heldReplies.splice(0)) this.#connection.pass(bytes);
    finish?.();
  }

  /** Restarts the timer that runs while the client is quiet. */
  #wait(): void {
    clearTimeout(this.#timer);
    const finishedWaits = this.#connection.isInBatch() ? 0 : this.#finishedWaits;
    const quietMs = this.isShut ? lastWaitMs : waits.find(({ count }) => finishedWaits < count)?.ms;
    const isOverdue = performance.now() - this.#sinceMs > longestMs;
    const isServerIdle = !this.#connection.isWorking();

    if (!this.isShut) {
      const hasNoWaitLeft = quietMs === undefined;
      if (isOverdue || (hasNoWaitLeft && isServerIdle)) return this.settle();
    }
    this.#timer = setTimeout(() => this.#onQuiet(), isOverdue && isServerIdle ? 0 : quietMs);
  }

  #onQuiet(): void {
    if (this.#connection.isWorking()) return this.#wait();
    this.#finishedWaits += 1;
    this.settle();
  }
}
