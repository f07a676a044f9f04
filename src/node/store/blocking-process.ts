/**
 * A synchronous call into a child process, for code that may hang: `ask(request, 5000)` blocks, and returns the reply, or
 * null after 5 s. A node's step is synchronous, but a child's messages arrive only through an event loop. So a worker thread
 * relays them, and wakes the blocked caller through a flag in shared memory.
 */
import { MessageChannel, receiveMessageOnPort, Worker, type MessagePort } from 'node:worker_threads';

/** The thread that talks to the process. It is text, so that it works from the sources and from the bundle. */
const relayScript = `
const { workerData: { args, env, port, signal } } = require('node:worker_threads');
const child = require('node:child_process').spawn(process.execPath, args, { env, serialization: 'advanced', stdio: ['ignore', 'ignore', 'ignore', 'ipc'] });

function answer(message) {
  port.postMessage(message);
  Atomics.store(signal, 0, 1);
  Atomics.notify(signal, 0);
}

child.on('message', answer).on('error', () => answer(null)).on('exit', () => answer(null));
port.on('message', (order) => child.send(order)).on('close', () => child.kill('SIGKILL'));
`;

export class BlockingProcess<Reply> {
  readonly #port: MessagePort;
  readonly #signal = new Int32Array(new SharedArrayBuffer(4));

  constructor(args: readonly string[], env: NodeJS.ProcessEnv = {}) {
    const { port1, port2: port } = new MessageChannel();
    const relay = new Worker(relayScript, {
      eval: true,
      execArgv: [],
      workerData: { args, env, port, signal: this.#signal },
      transferList: [port],
    });
    // The caller sees the death of the relay as its silence.
    relay.on('error', () => {}).unref();
    this.#port = port1;
  }

  /** Null if the process has ended or is silent. The caller must then close it. */
  ask(request: object, withinMs: number): Reply | null {
    const signal = this.#signal;
    Atomics.store(signal, 0, 0);
    this.#port.postMessage(request, []);
    const endMs = performance.now() + withinMs;
    // The notification of the previous reply can come late, so the flag decides.
    while (Atomics.wait(signal, 0, 0, endMs - performance.now()) === 'ok');
    if (Atomics.load(signal, 0) === 0) return null;
    return (receiveMessageOnPort(this.#port)?.message as Reply | undefined) ?? null;
  }

  /** Kills the process. */
  close(): void {
    this.#port.close();
  }
}
