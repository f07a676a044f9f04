/**
 * The queue of the requests to which a PostgreSQL server has not replied yet. Replies carry no id: each belongs to the
 * oldest open request. So the queue must also know which requests get no reply. If a client sends Parse, Bind, Execute and
 * Sync, and the Parse fails, the server skips to the Sync; `failFirst` then removes the other three.
 *
 * The types of requests are P Parse, B Bind, D Describe, E Execute, C Close, S Sync, Q Query and F FunctionCall.
 */
import { assert } from '../../lib/assert.ts';
import type { PgSql } from './statements.ts';

/**
 * Which replies to a request the client gets.
 * - `whole`: all.
 * - `part`: all but ReadyForQuery, because more requests follow for the same message of the client.
 * - `uncommitted`: as `part`, but the last result waits for a hidden COMMIT.
 * - `commit`: that COMMIT. The client gets its notices, and then its error or the result that has waited.
 * - `hidden`: none.
 */
export type PgView = 'whole' | 'part' | 'uncommitted' | 'commit' | 'hidden';

/** A message to the server, and what is known of its reply. */
export class PgRequest {
  readonly type: string;
  readonly view: PgView;
  sql: PgSql | null = null;
  /** The statement of `sql` that the server answers next. */
  index = 0;
  bind: Uint8Array | null = null;
  /** For the Describe of a prepared statement: its text. */
  described: PgSql | null = null;
  /** If this is a part of the client's query: the number of characters before it, for the positions in errors. */
  shift = 0;
  /** Answered, or skipped. */
  isDone = false;
  /** Its ErrorResponse, or the one because of which the server has skipped it. */
  error: Uint8Array | null = null;
  /** The rows of the result, only for a hidden request. */
  readonly rows: (string | null)[][] = [];
  /** Takes back its change to the session's prepared statements or portals, if the server refuses or skips it. */
  undo: (() => void) | null = null;

  constructor(type: string, view: PgView) {
    this.type = type;
    this.view = view;
  }

  /** Its reply ends with ReadyForQuery. */
  get endsReady(): boolean {
    return this.type === 'S' || this.type === 'Q' || this.type === 'F';
  }

  /** CopyDone or CopyFail. They have no reply of their own. */
  get endsCopy(): boolean {
    return this.type === 'c' || this.type === 'f';
  }
}

interface Entry {
  readonly request: PgRequest;
  readonly bytes: number;
  next: Entry | null;
}

export class PgRequests {
  count = 0;
  /** An estimate of their memory. */
  bytes = 0;
  /** The number of ReadyForQuery messages to come. */
  readyCount = 0;
  /** The server reads the rows of `COPY FROM STDIN`, and the client has not sent their end. */
  isCopying = false;
  /** After this error in the extended protocol, the server ignores all messages until the next Sync. */
  skipsAfter: Uint8Array | null = null;
  #first: Entry | null = null;
  #last: Entry | null = null;

  get first(): PgRequest | undefined {
    return this.#first?.request;
  }

  add(request: PgRequest): void {
    if (request.type === 'S') this.skipsAfter = null;
    // During a COPY the server ignores Sync. CopyDone and CopyFail get no reply, and are queued only if the client has
    // sent them ahead, behind an open request that may turn out to be the COPY (see `beginCopy`).
    const isIgnored = request.endsCopy
      ? this.isCopying || this.#first === null
      : this.isCopying && request.type === 'S';
    if (request.endsCopy) this.isCopying = false;
    if (isIgnored || this.skipsAfter !== null) return refuse(request, this.skipsAfter);

    // An Execute only shares the messages of its portal, which are counted there.
    const retained = request.type === 'E' ? null : (request.bind ?? request.sql?.message);
    const entry = { request, bytes: 256 + (retained?.length ?? 0), next: null };
    if (this.#first === null) this.#first = entry;
    else this.#last!.next = entry;
    this.#last = entry;
    this.count += 1;
    this.bytes += entry.bytes;
    if (request.endsReady) this.readyCount += 1;
  }

  finishFirst(): void {
    do this.#remove(null).undo = null;
    while (this.first?.endsCopy);
  }

  failFirst(error: Uint8Array): void {
    const { first } = this;
    this.isCopying = false;
    if (first === undefined) return;
    first.error = error;
    if (first.endsReady) return;

    // In the extended protocol, the server skips to the next Sync. The changes are undone in reverse order.
    const skipped: PgRequest[] = [];
    while (this.first !== undefined && this.first.type !== 'S') skipped.push(this.#remove(null));
    for (const request of skipped.toReversed()) refuse(request, error);
    if (this.#first === null) this.skipsAfter = error;
  }

  /** The first request has begun a COPY FROM STDIN. The server ignores each Sync between it and the end of its rows. */
  beginCopy(): void {
    const first = this.#first!;
    while (first.next?.request.type === 'S') this.#remove(first);
    if (first.next?.request.endsCopy) this.#remove(first);
    else this.isCopying = true;
  }

  /** Removes the entry after `before`, or the first one. */
  #remove(before: Entry | null): PgRequest {
    const { request, bytes, next } = (before === null ? this.#first : before.next)!;
    if (before === null) this.#first = next;
    else before.next = next;
    if (next === null) this.#last = before;
    this.count -= 1;
    this.bytes -= bytes;
    if (request.endsReady) this.readyCount -= 1;
    assert(!request.isDone, 'a request is answered once');
    assert(
      this.#first === null
        ? this.count === 0 && this.readyCount === 0 && this.bytes === 0
        : this.readyCount >= 0 && this.readyCount <= this.count,
      'the counts of open requests agree with their list',
    );
    request.isDone = true;
    return request;
  }
}

function refuse(request: PgRequest, error: Uint8Array | null): void {
  request.undo?.();
  request.undo = null;
  request.error = error;
  request.isDone = true;
}
