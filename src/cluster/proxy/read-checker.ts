/**
 * The proxy's side of the check `stale-reads`. For example, a program inserts an order at the leader, and then reads the
 * orders at a replica that lacks that commit. The read is a suspect. Its reply waits until the supervisor, which knows the
 * leader and its login, has repeated the read there and calls `settle` with the comparison.
 */
import { assert } from '../../lib/assert.ts';
import type { ReadReport } from '../../model/read-report.ts';
import type { CommitListener, CommitWatch } from '../../wire/commit-watch.ts';
import { ReadCheck } from '../../wire/reads/read-check.ts';
import type { Repeated, SuspectRead } from '../../wire/reads/read.ts';
import { UnreadTally } from '../../wire/unread-tally.ts';
import type { FromProxy } from './message.ts';

export class ReadChecker implements CommitListener {
  readonly #watch: CommitWatch;
  readonly #send: (message: FromProxy) => void;
  /** The suspects that wait for the supervisor, by their number. */
  readonly #waiting = new Map<number, (repeated: Repeated) => void>();
  /** The traffic that the proxy could not parse during the check. */
  unread = new UnreadTally();
  #suspects = 0;

  constructor(watch: CommitWatch, send: (message: FromProxy) => void) {
    this.#watch = watch;
    this.#send = send;
  }

  start(allow: readonly string[]): null {
    this.unread = new UnreadTally();
    this.#watch.reads = new ReadCheck(allow, (read) => this.#repeat(read));
    this.#watch.add(this);
    return null;
  }

  async stop(): Promise<ReadReport> {
    const check = this.#watch.reads;
    assert(check !== null, 'a check ends only after it has begun');
    this.#watch.reads = null;
    this.#watch.remove(this);
    return { ...(await check.report()), unread: this.unread.view() };
  }

  forgetWrites(): null {
    this.#watch.reads?.ledger.forget();
    return null;
  }

  settle(suspect: number, repeated: Repeated): null {
    this.#waiting.get(suspect)?.(repeated);
    this.#waiting.delete(suspect);
    return null;
  }

  #repeat(read: SuspectRead): Promise<Repeated> {
    const suspect = (this.#suspects += 1);
    this.#send({ type: 'suspect', suspect, read });
    return new Promise((resolve) => void this.#waiting.set(suspect, resolve));
  }
}
