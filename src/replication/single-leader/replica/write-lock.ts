/**
 * The requests that wait while a leader's writes are blocked, by an open transaction or by a copy under
 * `--snapshot locking`.
 *
 * A read waits only behind a write that it could see, because one client may have sent both. While `put x 1` waits, `get x`
 * and a scan wait too, and `get y` does not. The node's process limits how many requests are open.
 */
import { isWrite, namedKeys, type Request } from '../../requests/request.ts';
import type { WaitingRequest } from './held-requests.ts';

export class WriteLock {
  readonly #waiting: WaitingRequest[] = [];
  readonly #keys = new Set<string>();

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** Whether the request must wait. `local` asks for the state of this node as it is. */
  holds({ op, local }: Request): boolean {
    if (isWrite(op)) return true;
    if (local === true || op.kind === 'copies') return false;
    const keys = namedKeys(op);
    const readsAllKeys = keys === null;
    return readsAllKeys ? !this.isEmpty : keys.some((key) => this.#keys.has(key));
  }

  add(locked: WaitingRequest, isFirst: boolean): void {
    if (isFirst) this.#waiting.unshift(locked);
    else this.#waiting.push(locked);
    for (const key of namedKeys(locked.request.op) ?? []) this.#keys.add(key);
  }

  takeAll(): readonly WaitingRequest[] {
    this.#keys.clear();
    return this.#waiting.splice(0);
  }
}
