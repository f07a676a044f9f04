import { ReplabError } from '../cluster/control/errors/errors.ts';

/** Runs actions one after the other. Once the cluster goes down, it refuses all actions that have not begun. */
export class SerialQueue {
  readonly #cluster: string;
  #newest: Promise<unknown> = Promise.resolve();
  #closed = false;

  constructor(cluster: string) {
    this.#cluster = cluster;
  }

  /** Runs `act` after all earlier actions. Rejects with `stopping` after `close`. */
  run<T>(act: () => Promise<T>): Promise<T> {
    const done = this.#newest.then(() => {
      this.refuseIfClosed();
      return act();
    });
    this.#newest = done.catch(() => {});
    return done;
  }

  /** Throws `stopping` after `close`. An action calls it between its steps, to end early. */
  refuseIfClosed(): void {
    if (this.#closed) throw new ReplabError('stopping', { cluster: this.#cluster });
  }

  /** Refuses new actions, and settles when the current one has ended. Later calls do the same. */
  async close(): Promise<void> {
    this.#closed = true;
    await this.#newest;
  }
}
