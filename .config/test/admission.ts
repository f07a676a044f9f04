/**
 * Starts test files by their weight. Vitest's `maxWorkers` counts files, but one file mostly waits and another keeps a
 * core busy. Too many busy files at once queue for the cores, until a timer of the product fires and a test fails.
 *
 * On two cores, with files that weigh 1, 0.5, 1 and 0.5: the first two start. The third waits until one of them has
 * ended, because the sum would be 2.5. The fourth would fit, but does not overtake, or a heavy file could wait forever.
 */
import { relative } from 'node:path';
import {
  ForksPoolWorker,
  type PoolOptions,
  type PoolRunnerInitializer,
  type WorkerRequest,
  type WorkerResponse,
} from 'vitest/node';

interface Ticket {
  readonly weight: number;
  readonly start: () => void;
}

/** A weighted semaphore that admits in the order of arrival. */
export class Admission {
  readonly #capacity: number;
  readonly #waiting: Set<Ticket> = new Set();
  readonly #running: Set<Ticket> = new Set();

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  /** Calls `start` when there is room. Call the result when the work has ended, or is no longer wanted. */
  enter(weight: number, start: () => void): () => void {
    const ticket: Ticket = { weight: Math.min(weight, this.#capacity), start };
    this.#waiting.add(ticket);
    this.#admit();
    return () => {
      this.#waiting.delete(ticket);
      this.#running.delete(ticket);
      this.#admit();
    };
  }

  #admit(): void {
    for (const ticket of this.#waiting) {
      const load = this.#running.values().reduce((sum, { weight }) => sum + weight, 0);
      if (load + ticket.weight > this.#capacity) return;
      this.#waiting.delete(ticket);
      this.#running.add(ticket);
      ticket.start();
    }
  }
}

/** Vitest's usual worker process, which gets its next file only when that is admitted. */
class AdmittedWorker extends ForksPoolWorker {
  override readonly name: string = 'admitted';
  readonly #enter: (files: readonly string[], start: () => void) => () => void;
  #leave: () => void = () => {};

  constructor(options: PoolOptions, admission: Admission, weigh: (file: string) => number) {
    super(options);
    const { root } = options.project.config;
    this.#enter = (files, start) =>
      admission.enter(Math.max(...files.map((file) => weigh(relative(root, file)))), start);
  }

  override async start(): Promise<void> {
    await super.start();
    this.on('message', (message: WorkerResponse) => {
      if (message.type === 'testfileFinished') this.#leave();
    });
    // A worker can crash in the middle of a file, or be stopped while it waits.
    this.on('exit', () => this.#leave());
  }

  override send(message: WorkerRequest): void {
    if (message.type !== 'run') return super.send(message);
    const files = message.context.files.map(({ filepath }) => filepath);
    this.#leave = this.#enter(files, () => super.send(message));
  }
}

/** A pool for all projects of a run. `weigh` gets the path of a file from the root, and answers in cores. */
export function createAdmittingPool(cores: number, weigh: (file: string) => number): PoolRunnerInitializer {
  const admission = new Admission(cores);
  return { name: 'admitted', createPoolWorker: (options) => new AdmittedWorker(options, admission, weigh) };
}
