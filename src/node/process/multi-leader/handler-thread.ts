import { statSync, readFileSync } from 'node:fs';
import { MessageChannel, receiveMessageOnPort, Worker, type MessagePort } from 'node:worker_threads';
import { exceedsJsonBytes } from '../../../lib/text.ts';
import type { HandlerAnswer, HandlerVersion } from '../../../replication/multi-leader/data/tools.ts';
import { maxVersionBytes } from '../../../replication/multi-leader/replica/writes.ts';
import { handlerScript } from './handler-script.ts';

const limitMs = 200;
const memoryMb = 64;
/** A thread that is silent for this long has died, or hangs outside the call. */
const silenceMs = { call: 1000, start: 10_000 };
/** After a call has hung, the node works this many times as long before it calls the handler again. */
const restFactor = 4;
const errorChars = 300;

type Reply = HandlerAnswer & { readonly isLate?: true };

/** Runs the user's conflict handler in a thread with limits. The caller waits, because a step is synchronous. */
export class HandlerThread {
  readonly #path: string;
  readonly #source: string = '';
  #failure: string | null = null;
  #running: { readonly worker: Worker; readonly port: MessagePort; readonly signal: Int32Array } | null =
    null;
  #restsUntilMs = 0;

  constructor(path: string) {
    this.#path = path;
    try {
      const file = statSync(path);
      if (file.isFile() && file.size <= maxVersionBytes) this.#source = readFileSync(path, 'utf8');
      else this.#failure = 'it is not a file of at most 1 MiB';
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      this.#failure = code === 'ENOENT' ? 'the file does not exist' : `the file cannot be read (${code})`;
    }
  }

  /** Starts the thread unless it runs. Returns why the handler cannot be used, or null. */
  load(): string | null {
    if (this.#running !== null || this.#failure !== null) return this.#failure;
    const { port1, port2: port } = new MessageChannel();
    const signal = new Int32Array(new SharedArrayBuffer(4));
    const worker = new Worker(handlerScript, {
      eval: true,
      env: {},
      execArgv: ['--experimental-vm-modules', '--no-warnings'],
      resourceLimits: { maxOldGenerationSizeMb: memoryMb },
      workerData: { source: this.#source, path: this.#path, port, signal, limitMs },
      transferList: [port],
    });
    // The caller sees the death of the thread as its silence.
    worker.on('error', () => {}).unref();
    this.#running = { worker, port: port1, signal };
    const { error = null, isLate } = this.#awaitReply(silenceMs.start);
    this.#failure = isLate ? 'it did not finish loading' : error;
    if (this.#failure !== null) this.close();
    return this.#failure;
  }

  resolve(versions: readonly HandlerVersion[], key: string): HandlerAnswer {
    const beganMs = performance.now();
    if (beganMs < this.#restsUntilMs)
      return { error: 'the handler will run later, because it has just hung', isPostponed: true };
    const input = JSON.stringify([versions, key]);
    const first = this.#call(input);
    // A pause of the process looks like a handler that hangs, and would make this node differ from the others.
    const { value, error, isLate } = first.isLate ? this.#call(input) : first;
    if (isLate) {
      this.#restsUntilMs =
        performance.now() + restFactor * Math.min(performance.now() - beganMs, 2 * silenceMs.call);
      return { error: `the handler needed more than ${limitMs} ms or ${memoryMb} MB` };
    }
    if (typeof value !== 'string') return { error: String(error).slice(0, errorChars).toWellFormed() };
    return exceedsJsonBytes(value, maxVersionBytes)
      ? { error: 'the handler returned more than 1 MiB' }
      : { value: value.toWellFormed() };
  }

  close(): void {
    this.#running?.port.close();
    void this.#running?.worker.terminate();
    this.#running = null;
  }

  #call(input: string): Reply {
    const failure = this.load();
    if (failure !== null) return { error: `the handler cannot be loaded: ${failure}` };
    Atomics.store(this.#running!.signal, 0, 0);
    this.#running!.port.postMessage(input, []);
    return this.#awaitReply(silenceMs.call);
  }

  #awaitReply(withinMs: number): Reply {
    const { signal, port } = this.#running!;
    const endMs = performance.now() + withinMs;
    // The notification of the previous reply can come late, so the flag decides.
    while (Atomics.wait(signal, 0, 0, endMs - performance.now()) === 'ok');
    const reply =
      Atomics.load(signal, 0) === 1 ? (receiveMessageOnPort(port)?.message as Reply | null) : null;
    if (!reply) this.close();
    return reply || { isLate: true };
  }
}
