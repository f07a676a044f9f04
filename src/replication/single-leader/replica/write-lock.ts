import { isWrite, namedKeys, type Request } from '../../requests/request.ts';
import type { WaitingRequest } from './held-requests.ts';

/** The requests that wait for an open transaction, or for a copy under `--snapshot locking`. The host limits them. */
export class WriteLock {
  readonly #waiting: WaitingRequest[] = [];
  readonly #keys = new Set<string>();

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** Writes wait. A read waits only behind a write that it could see, because one client may have sent both. */
  holds({ op, local }: Request): boolean {
    if (isWrite(op)) return true;
    if (local === true || op.kind === 'copies') return false;
    return namedKeys(op)?.some((key) => this.#keys.has(key)) ?? !this.isEmpty;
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
