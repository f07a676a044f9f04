import { formatPosition, type Position } from '../../log/position.ts';
import type { RequestId } from '../../requests/request.ts';
import { checkToken, type TokenCheck } from '../../log/token.ts';
import type { Core } from './core.ts';
import type { WaitingRequest } from './held-requests.ts';

/**
 * Reads that wait until the log contains what their client has seen. They go on waiting when the role changes, because
 * the log of a leader and that of a follower can both serve them.
 */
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
