import { entryBytes, isWriteEntry, type Entry } from '../../entry.ts';
import type { Core } from './core.ts';

/** A commit of this many entries shows that the leader is busy. A few clients never cause one. */
const busyEntries = 16;
const mostBytes = 96 * 1024;
const mostMs = 10;
/** A pause of this length ends a batch, because the clients may be waiting to read their writes at a follower. */
const pauseMs = 2;

/**
 * Gathers the commits of a busy leader into one append. Each append costs a commit at every follower, two passes
 * through the proxy, and a turn for its acknowledgement.
 */
export class AppendBatch {
  readonly #core: Core;
  readonly #entries: Entry[] = [];
  #bytes = 0;
  #endMs = 0;

  constructor(core: Core) {
    this.#core = core;
  }

  /** The last index that is not held back. */
  get releasedIndex(): number {
    return this.#core.durable.index - this.#entries.length;
  }

  /** Takes the entries of a commit, and returns those to send now. */
  pass(fresh: readonly Entry[], mayWait: boolean): readonly Entry[] {
    const { now } = this.#core;
    if (this.#entries.length === 0) {
      if (!mayWait || fresh.length < busyEntries) return fresh;
      this.#bytes = 0;
      this.#endMs = now + mostMs;
    }
    for (const entry of fresh) {
      this.#entries.push(entry);
      this.#bytes += entryBytes(entry);
    }
    if (!mayWait || now >= this.#endMs || this.#bytes >= mostBytes || !fresh.every(isWriteEntry)) {
      this.#core.timer('batch', null);
      return this.#entries.splice(0);
    }
    if (fresh.length > 0) this.#core.timer('batch', Math.min(now + pauseMs, this.#endMs));
    return [];
  }

  /** Ends the batch at the next `pass`, unless the running turn has more writes for it. */
  onTimer(): void {
    const { store, durable, now } = this.#core;
    if (store.log.last().index === durable.index) this.#endMs = now;
  }

  cancel(): void {
    if (this.#entries.length > 0) this.#core.timer('batch', null);
  }
}
