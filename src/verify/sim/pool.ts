/**
 * Runs many seeds of the simulator on worker threads, and reports them as one thread would: in order, up to the first
 * seed that fails. If seed 7 fails while seed 5 is still running, the caller gets the reports of 5, 6 and 7, and no
 * later one.
 */
import { setImmediate } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import type { SimOptions } from './options.ts';
import type { SimReport } from './report.ts';
import { optionsOf, runSeed, type SimRequest } from './run.ts';
import type { FromSimWorker, ToSimWorker } from './worker.ts';

/** The options of a seed before its first step, and its report after the last one. */
export type SimProgress =
  | { readonly type: 'begin'; readonly seed: number; readonly options: SimOptions }
  | { readonly type: 'end'; readonly report: SimReport };

/** Runs `jobs` seeds at a time. A seed's `begin` follows the `end` of all earlier ones. `workerUrl` is for tests. */
export async function* runSeeds(
  request: SimRequest,
  jobs: number,
  workerUrl: URL = defaultWorkerUrl(),
): AsyncGenerator<SimProgress> {
  const seeds = request.seeds ?? 1;
  // With many nodes or steps, even one seed needs a worker. In the main thread it would delay Ctrl-C for minutes.
  const mayBeLong = request.nodes !== undefined || request.steps !== undefined;
  const pool =
    (jobs > 1 && seeds > 1) || mayBeLong ? new Pool(request, Math.min(jobs, seeds), workerUrl) : null;
  try {
    for (let seed = request.seed; seed < request.seed + seeds; seed += 1) {
      yield { type: 'begin', seed, options: optionsOf(request, seed) };
      // A run blocks its thread. So earlier reports have to be written before it, and an interruption gets a chance
      // here.
      await setImmediate();
      const report = pool === null ? runSeed(request, seed) : await pool.report(seed);
      yield { type: 'end', report };
      if (report.failure !== null) return;
    }
  } finally {
    await pool?.end();
  }
}

/**
 * The number of seeds, for each thread, that may run ahead of the one that is needed next. Their reports use memory.
 */
const aheadPerJob = 64;

/** Worker threads that run seeds in order, ahead of the one that is needed next. */
class Pool {
  readonly #request: SimRequest;
  readonly #reports = new Map<number, PromiseWithResolvers<SimReport>>();
  readonly #workers: Worker[];
  readonly #idle: Worker[] = [];
  readonly #running = new Map<Worker, number>();
  #nextToStart: number;
  #awaitedSeed: number;
  /** No seed from this one on has to run. A failure makes the number smaller. */
  #endSeed: number;

  constructor(request: SimRequest, jobs: number, workerUrl: URL) {
    this.#request = request;
    this.#nextToStart = request.seed;
    this.#awaitedSeed = request.seed;
    this.#endSeed = request.seed + (request.seeds ?? 1);
    this.#workers = Array.from({ length: jobs }, () => this.#startWorker(workerUrl));
    for (const worker of this.#workers) this.#giveNextSeed(worker);
  }

  async report(seed: number): Promise<SimReport> {
    this.#awaitedSeed = seed;
    for (const worker of this.#idle.splice(0)) this.#giveNextSeed(worker);
    const report = await this.#reportOf(seed).promise;
    this.#reports.delete(seed);
    return report;
  }

  async end(): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.terminate()));
  }

  #startWorker(workerUrl: URL): Worker {
    // The worker gets none of this process's options. Node.js runs the entry without them, built or from the source.
    const worker = new Worker(workerUrl, { name: 'sim', execArgv: [] });
    worker.on('message', ({ report }: FromSimWorker) => {
      if (report.failure !== null) this.#endSeed = Math.min(this.#endSeed, report.seed);
      this.#reportOf(report.seed).resolve(report);
      this.#giveNextSeed(worker);
    });
    worker.on('error', (error: unknown) => {
      const seed = this.#running.get(worker) ?? this.#awaitedSeed;
      this.#reportOf(seed).reject(new Error(`seed ${seed}: ${String(error)}`, { cause: error }));
    });
    return worker;
  }

  #giveNextSeed(worker: Worker): void {
    const seed = this.#nextToStart;
    if (seed >= this.#endSeed) return;
    if (seed > this.#awaitedSeed + aheadPerJob * this.#workers.length) {
      this.#idle.push(worker);
      return;
    }
    this.#nextToStart += 1;
    this.#running.set(worker, seed);
    const message: ToSimWorker = { request: this.#request, seed };
    worker.postMessage(message);
  }

  /** The promise of a seed's report. Either the worker or the caller may need it first. */
  #reportOf(seed: number): PromiseWithResolvers<SimReport> {
    return this.#reports.getOrInsertComputed(seed, () => {
      const pending = Promise.withResolvers<SimReport>();
      // The promise may be rejected before `report` waits for it. Without a handler, that would end the process.
      pending.promise.catch(() => {});
      return pending;
    });
  }
}

/** The bundle has the entry as `sim.js`, and the source as `worker.ts`. */
function defaultWorkerUrl(): URL {
  return new URL(import.meta.url.endsWith('.ts') ? './worker.ts' : './sim.js', import.meta.url);
}
