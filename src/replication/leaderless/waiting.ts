import { PassingMap } from '../../lib/passing-map.ts';
import type { LeaderlessCore } from './core.ts';
import type { OperationId } from './message.ts';

/** After this time without an answer, a message is sent again, because it may have been lost. */
export const repeatMs = 500;

interface Waiter<T> {
  readonly id: OperationId;
  readonly operation: T;
  /** The time at which its messages were last sent. */
  sentAtMs: number;
}

/** Operations that wait for answers of other nodes, each until a deadline. */
export class Waiting<T extends { readonly untilMs: number }> {
  readonly #core: LeaderlessCore;
  readonly #waiters = new PassingMap<OperationId, Waiter<T>>();

  constructor(core: LeaderlessCore) {
    this.#core = core;
  }

  get size(): number {
    return this.#waiters.size;
  }

  add(id: OperationId, operation: T): void {
    this.#waiters.set(id, { id, operation, sentAtMs: this.#core.now });
    this.#core.wakeAt(operation.untilMs);
  }

  get(id: OperationId): T | undefined {
    return this.#waiters.get(id)?.operation;
  }

  delete(id: OperationId): void {
    this.#waiters.delete(id);
  }

  /** Returns a copy, because the caller may delete operations while it goes through them. */
  all(): readonly T[] {
    return this.#waiters.values().map(({ operation }) => operation);
  }

  /** The operations whose messages should be sent again now. */
  takeSilent(): readonly T[] {
    const silent = this.#waiters.values().filter(({ sentAtMs }) => this.#core.now - sentAtMs >= repeatMs);
    for (const waiter of silent) waiter.sentAtMs = this.#core.now;
    return silent.map(({ operation }) => operation);
  }

  /** Removes and returns the operations whose time is up. */
  takeDue(): readonly T[] {
    const due: T[] = [];
    for (const { id, operation } of this.#waiters.values()) {
      if (operation.untilMs > this.#core.now) this.#core.wakeAt(operation.untilMs);
      else {
        due.push(operation);
        this.#waiters.delete(id);
      }
    }
    return due;
  }
}
