import { assert } from '../../src/lib/assert.ts';
import type { PendingCommit } from '../../src/wire/conversation.ts';

/** Makes a host of a test as strict as the proxy's tap: a reader has one commit in flight, and settles it once. */
export class OneCommit {
  #open: PendingCommit | null = null;

  begin(succeed: PendingCommit['succeed']): PendingCommit {
    assert(this.#open === null, 'one commit is in flight');
    const fail = (): void => {
      assert(this.#open === pending, 'a commit is settled once');
      this.#open = null;
    };
    const pending: PendingCommit = {
      fail,
      succeed(transaction) {
        fail();
        return succeed(transaction);
      },
    };
    this.#open = pending;
    return pending;
  }
}
