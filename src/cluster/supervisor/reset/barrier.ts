/**
 * A point where `count` tasks wait for each other. When the last one arrives, `act` runs once, and then all tasks go
 * on.
 */
export class Barrier<T> {
  /** The result of `act`. It rejects for all tasks when `act` fails or a task cannot arrive. */
  readonly done: Promise<T>;
  #missing: number;
  readonly #all = Promise.withResolvers<void>();

  constructor(count: number, act: () => Promise<T>) {
    this.#missing = count;
    this.done = this.#all.promise.then(act);
    // `arrive` rejects with the same error, so this promise needs no other handler.
    this.done.catch(() => {});
  }

  async arrive(): Promise<void> {
    this.#missing -= 1;
    if (this.#missing === 0) this.#all.resolve();
    await this.done;
  }

  /** Call it when a task cannot arrive any more, so that the others do not wait for it. */
  fail(reason: unknown): void {
    this.#all.reject(reason);
  }
}
