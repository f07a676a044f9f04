import type { Position } from '../../log/position.ts';
import type { RequestId, Result } from '../../requests/request.ts';

/** A write that the leader has made and not yet acknowledged. */
export interface PendingWrite {
  readonly id: RequestId;
  /** Its entry. For a write that changed nothing or was repeated, the entry that its answer depends on. */
  readonly at: Position;
  readonly result: Result;
  readonly sinceMs: number;
}

/**
 * The writes that wait until enough followers have them, ordered by index. Followers get the log in order, so the writes
 * leave from the front.
 */
export class PendingWrites {
  readonly #writes: PendingWrite[] = [];

  get size(): number {
    return this.#writes.length;
  }

  add(write: PendingWrite): void {
    let i = this.#writes.length;
    while (i > 0 && this.#writes[i - 1]!.at.index > write.at.index) i -= 1;
    this.#writes.splice(i, 0, write);
  }

  /** Removes and returns the writes at or before `index`, up to which enough followers have the log. */
  takeCovered(index: number): readonly PendingWrite[] {
    let count = 0;
    while (count < this.#writes.length && this.#writes[count]!.at.index <= index) count += 1;
    return this.#writes.splice(0, count);
  }

  /** Removes and returns those that have waited since `sinceMs` or longer. */
  takeOlder(sinceMs: number): readonly PendingWrite[] {
    const older = this.#writes.filter((write) => write.sinceMs <= sinceMs);
    if (older.length > 0) {
      const younger = this.#writes.filter((write) => write.sinceMs > sinceMs);
      this.#writes.splice(0, this.#writes.length, ...younger);
    }
    return older;
  }

  takeAll(): readonly PendingWrite[] {
    return this.#writes.splice(0);
  }

  /** When the write that has waited longest began to wait; null if none waits. */
  oldestMs(): number | null {
    let oldest: number | null = null;
    for (const write of this.#writes) if (oldest === null || write.sinceMs < oldest) oldest = write.sinceMs;
    return oldest;
  }
}
