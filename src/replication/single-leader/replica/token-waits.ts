/**
 * Reads that wait until the log contains their *tokens*: the positions that their client has seen (read-your-writes).
 *
 * Example: a client wrote entry 7, and reads at a follower that has 5 entries. The read waits for entry 7, and is refused
 * with `behind` at its deadline. If a later leader has put another entry in that place, it is refused with `write-lost`.
 * Reads go on waiting when the role changes, because a leader and a follower can both serve them.
 */
import { formatPosition, type Position } from '../../log/position.ts';
import type { RequestId } from '../../requests/request.ts';
import { checkToken, type TokenCheck } from '../../log/token.ts';
import type { Core } from './core.ts';
import type { WaitingRequest } from './held-requests.ts';

export class TokenWaits {
  readonly #core: Core;
  #waiting: WaitingRequest[] = [];
  #dueMs: number | null = null;

  constructor(core: Core) {
    this.#core = core;
  }

  check(tokens: readonly Position[]): TokenCheck {
    const { log, state } = this.#core.store;
    return checkToken({ epochs: log.epochs(), last: log.last(), applied: state.applied() }, tokens);
  }

  add(waiting: WaitingRequest): void {
    this.#waiting.push(waiting);
    if (this.#dueMs !== null && this.#dueMs <= waiting.untilMs) return;
    this.#dueMs = waiting.untilMs;
    this.#core.timer('token', this.#dueMs);
  }

  /** Removes and returns all waiting reads, to be checked again. Those that still have to wait are added again. */
  takeAll(): readonly WaitingRequest[] {
    const all = this.#waiting;
    if (all.length === 0) return all;
    this.#waiting = [];
    this.#dueMs = null;
    this.#core.timer('token', null);
    return all;
  }

  refuse(id: RequestId, { held, token, forkedAt }: Exclude<TokenCheck, { held: 'yes' }>): void {
    if (held === 'lost') {
      this.#core.reply(id, { type: 'refused', code: 'write-lost', lost: { token, forkedAt } });
      return;
    }
    const applied = formatPosition(this.#core.store.state.applied());
    const detail = `this node is at ${applied}, and the client has seen ${formatPosition(token)}`;
    this.#core.reply(id, { type: 'refused', code: 'behind', detail });
  }
}
