/**
 * Runs the user's conflict handler: a function that gets the conflicting versions of a key in multi-leader mode, and returns
 * the merged value. `resolve` returns that as `{ value }`, or `{ error }` if the handler throws, hangs or returns no string.
 *
 * The handler has a process of its own, because in a thread a large allocation would abort the node. The node blocks while
 * it waits, because a replica is synchronous. So a slow handler must *rest* between calls, and its conflicts are postponed.
 */
import { statSync, readFileSync } from 'node:fs';
import { decodeFile } from '../../../lib/decode-file.ts';
import { formatLimit, inputLimits } from '../../../lib/input-limits.ts';
import { exceedsJsonBytes } from '../../../lib/text.ts';
import { maxVersionBytes } from '../../../replication/requests/limits.ts';
import type { HandlerAnswer, HandlerVersion } from '../../../replication/multi-leader/data/tools.ts';
import { BlockingProcess } from '../../store/blocking-process.ts';
import { handlerScript } from './handler-script.ts';

const limitMs = 200;
const memoryMb = 64;
/** A process that is silent for this long is killed. */
const silenceMs = { call: 1000, start: 10_000 };
/** The handler may block the node for half of the time on average. It rests once it is this far beyond that share. */
const burstMs = 250;
const longestRestMs = 3000;
const errorChars = 300;

/** `isLate`: the handler exceeded its time limit, or its process has stopped responding. */
type Reply = HandlerAnswer & { readonly isLate?: true };

export class HandlerProcess {
  readonly #path: string;
  readonly #source: string = '';
  #failure: string | null = null;
  #running: BlockingProcess<Reply> | null = null;
  #restsUntilMs = -Infinity;

  constructor(path: string) {
    this.#path = path;
    try {
      const file = statSync(path);
      const { bytes } = inputLimits.handler;
      const read =
        file.isFile() && file.size <= bytes
          ? decodeFile(readFileSync(path), { allowNul: true })
          : { wrong: `is not a file of at most ${formatLimit(bytes)}` };
      if ('text' in read) this.#source = read.text;
      else this.#failure = `it ${read.wrong}`;
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      this.#failure = code === 'ENOENT' ? 'the file does not exist' : `the file cannot be read (${code})`;
    }
  }

  /** Starts the process unless it runs. Returns why the handler cannot be used, or null. */
  load(): string | null {
    if (this.#running !== null || this.#failure !== null) return this.#failure;
    // A vm context is no security boundary. A handler that gets an object of the host must still not run code there, or open files.
    const guards = ['--disallow-code-generation-from-strings', '--permission'];
    const args = [
      ...guards,
      '--experimental-vm-modules',
      `--max-old-space-size=${memoryMb}`,
      '-e',
      handlerScript,
    ];
    this.#running = new BlockingProcess(args);
    const { error = null, isLate } = this.#send(
      { source: this.#source, path: this.#path, limitMs: 10 * limitMs },
      silenceMs.start,
    );
    this.#failure = isLate ? 'it did not finish loading' : error;
    if (this.#failure !== null) this.close();
    return this.#failure;
  }

  resolve(versions: readonly HandlerVersion[], key: string): HandlerAnswer {
    if (performance.now() < this.#restsUntilMs)
      return { error: 'the handler is slow, so it will run later', isPostponed: true };
    this.load();

    const beganMs = performance.now();
    const input = JSON.stringify([versions, key]);
    const first = this.#call(input);
    // It gets a second try: a pause of the process looks like a hang, and an error would make this node differ from the others.
    const { value, error, isLate } = first.isLate ? this.#call(input) : first;
    this.#chargeTime(beganMs, performance.now());

    if (isLate) return { error: `the handler needed more than ${limitMs} ms or ${memoryMb} MB` };
    if (typeof value !== 'string') return { error: String(error).slice(0, errorChars).toWellFormed() };
    return exceedsJsonBytes(value, maxVersionBytes)
      ? { error: 'the handler returned more than 1 MiB' }
      : { value: value.toWellFormed() };
  }

  close(): void {
    this.#running?.close();
    this.#running = null;
  }

  /**
   * Limits the handler to half of the time: each ms of a call moves `#restsUntilMs` on by two. Up to `burstMs` of
   * earlier idle time count as credit.
   */
  #chargeTime(beganMs: number, endMs: number): void {
    const fromMs = Math.max(this.#restsUntilMs, beganMs - burstMs);
    this.#restsUntilMs = Math.min(endMs + longestRestMs, fromMs + 2 * (endMs - beganMs));
    // A very short rest would be over by the next call, and the replica's current batch of work might never end.
    if (this.#restsUntilMs > endMs) this.#restsUntilMs += burstMs;
  }

  #call(input: string): Reply {
    const failure = this.load();
    if (failure !== null) return { error: `the handler cannot be loaded: ${failure}` };
    return this.#send({ input, limitMs }, silenceMs.call);
  }

  #send(message: object, withinMs: number): Reply {
    const reply = this.#running!.ask(message, withinMs);
    if (!reply) this.close();
    return reply || { isLate: true };
  }
}
