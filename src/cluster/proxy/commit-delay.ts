/**
 * Makes a client time out at one commit, by delaying its request or its reply. A trap with `--delay` does this instead of
 * breaking the connection. With a client that times out after 1 s and retries on a second connection:
 *
 *     0.0 s   INSERT …    the server commits, and the reply is delayed
 *     1.0 s   INSERT …    the same statement again: that ends the delay, and both replies arrive
 *
 * The delay ends when the retry is *sent*, because a delayed COMMIT keeps its locks, and the retry may need them.
 * The bytes are delayed and not dropped as by `hang`, because a retry on the same connection would be dropped with them.
 */
import type { Commit, DelayEnd, TracedStatement, TrapDelay } from '../../model/commit.ts';
import type { ActiveDelay } from '../../wire/commit-watch.ts';

/** The same statement that comes sooner is a concurrent request, or the delayed one itself, and not a retry. */
const shortestTimeoutMs = 100;

/** The delayed bytes of a connection. Call one of the two, once. */
interface DelayedBytes {
  deliver(): void;
  /** Also breaks the connection. */
  discard(): void;
}

export class CommitDelay implements ActiveDelay {
  endedBy: DelayEnd | undefined;
  readonly #bytes: DelayedBytes;
  readonly #retryPatterns: readonly string[];
  readonly #beganMs = performance.now();
  readonly #timer: NodeJS.Timeout;

  constructor({ maxMs, ignoresRetry }: TrapDelay, { writes = [] }: Commit, bytes: DelayedBytes) {
    this.#bytes = bytes;
    this.#retryPatterns = ignoresRetry === true ? [] : writes.map(({ pattern }) => pattern);
    this.#timer = setTimeout(() => this.#end('time'), maxMs);
  }

  noteSent({ pattern }: TracedStatement): void {
    const mayBeRetry = performance.now() - this.#beganMs >= shortestTimeoutMs;
    if (mayBeRetry && this.#retryPatterns.includes(pattern)) this.#end('retry');
  }

  /** Called when the trap ends, or the trace of a sweep. */
  cancel(): void {
    this.#end('cancel');
  }

  #end(cause: DelayEnd): void {
    if (this.endedBy !== undefined) return;
    this.endedBy = cause;
    clearTimeout(this.#timer);
    if (cause === 'cancel') this.#bytes.discard();
    else this.#bytes.deliver();
  }
}
