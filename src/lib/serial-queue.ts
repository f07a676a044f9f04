/** Runs actions one after the other. An action that fails does not stop those behind it. */
export class SerialQueue {
  readonly #refusal: () => Error;
  #newest: Promise<unknown> = Promise.resolve();
  #closed = false;

  /** `refusal` makes the error for the actions that have not begun when the queue closes. */
  constructor(refusal: () => Error = () => new Error('the queue is closed')) {
    this.#refusal = refusal;
  }

  run<T>(act: () => Promise<T>): Promise<T> {
    const done = this.#newest.then(() => {
      this.refuseIfClosed();
      return act();
    });
    this.#newest = done.catch(() => {});
    return done;
  }

  /** Resolves when the actions that are in the queue now have ended. */
  async drain(): Promise<void> {
    await this.#newest;
  }

  /** An action calls this between its steps, to end early. */
  refuseIfClosed(): void {
    if (this.#closed) throw this.#refusal();
  }

  /** Refuses new actions, and resolves when the current one has ended. Later calls do the same. */
  close(): Promise<void> {
    this.#closed = true;
    return this.drain();
  }
}

/** All callers that come during one run of `read` share the next one. None gets a result from before its call. */
export function shareRuns<T>(read: () => Promise<T>): () => Promise<T> {
  const runs = new SerialQueue();
  let next: Promise<T> | null = null;
  return () => {
    next ??= runs.run(() => {
      next = null;
      return read();
    });
    return next;
  };
}
