/**
 * Starts programs that cannot connect to some TCP ports, such as 5432 of the user's own PostgreSQL.
 *
 * Landlock restricts a thread and the processes that it starts, for good. The main thread must keep its rights: it may belong
 * to the user's test runner or to `replab shell`, and it starts further clusters. A launcher for each program would cost more
 * than a probe takes. So one worker thread restricts itself once, and starts all programs.
 */
import type { SpawnOptions } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { Duplex } from 'node:stream';
import { Worker, type MessagePort } from 'node:worker_threads';
import type { Variables } from '../../../../cluster/servers/client-variables.ts';
import type { ChildEvent, SpawnRequest } from './spawn-worker.ts';

/** The part of a `ChildProcess` that replab needs for a program. It emits `exit`, or `error` if it could not start. */
export interface ProgramProcess extends EventEmitter {
  readonly pid?: number | undefined;
  readonly stdio: readonly unknown[];
  readonly exitCode: number | null;
  readonly signalCode: NodeJS.Signals | null;
}

/** Lists the ports that are closed to a program, as in `5432,6379`. */
export const closedPortsVariable = 'REPLAB_CLOSED_PORTS';

/** By the value of that variable. The kernel kills a program when the thread that started it ends, so the threads stay. */
const threads = new Map<string, { readonly worker: Worker; readonly ready: Promise<unknown> }>();

/** Returns the variables with which `startUserProgram` closes these ports. Call `whyNoLandlock` first. */
export async function prepareRestriction(ports: readonly number[]): Promise<Variables> {
  const list = ports.toSorted((a, b) => a - b).join();
  const { ready } = threads.getOrInsertComputed(list, () => {
    const url = new URL(
      import.meta.url.endsWith('.ts') ? './spawn-worker.ts' : './spawn.js',
      import.meta.url,
    );
    // The user's `--import` or `--require` is not meant for this thread.
    const worker = new Worker(url, {
      name: 'spawn',
      workerData: ports,
      execArgv: [],
      env: {},
      trackUnmanagedFds: false,
    });
    return { worker, ready: once(worker, 'message').then(() => worker.unref()) };
  });
  await ready;
  return { [closedPortsVariable]: list };
}

/** As `spawn`. `list` is the value of `closedPortsVariable`. Of pipes, `stdio` may only have one as file descriptor 3. */
export function spawnRestricted(
  list: string,
  file: string,
  args: readonly string[],
  options: SpawnOptions,
): ProgramProcess {
  const { port1, port2 } = new MessageChannel();
  const pid = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const request: SpawnRequest = { file, args, options, pid, channel: port2 };
  threads.get(list)!.worker.postMessage(request, [port2]);
  // `spawn` blocks until the program has started too. The caller needs the pid at once, and may then close the files of `stdio`.
  Atomics.wait(pid, 0, 0);
  return new RestrictedProcess(pid[0]! > 0 ? pid[0] : undefined, port1);
}

/** Stands for the `ChildProcess` in the worker thread. Its open channel keeps replab running until the program has ended. */
class RestrictedProcess extends EventEmitter implements ProgramProcess {
  readonly pid: number | undefined;
  readonly stdio: readonly unknown[];
  exitCode: number | null = null;
  signalCode: NodeJS.Signals | null = null;

  constructor(pid: number | undefined, channel: MessagePort) {
    super();
    const pipe = new Duplex({
      read() {},
      write: (bytes: Buffer, _, done) => (channel.postMessage(bytes), done()),
      final: (done) => (channel.postMessage(null), done()),
    });
    this.pid = pid;
    this.stdio = [null, null, null, pipe];

    channel.on('message', (event: ChildEvent) => {
      if (event.type === 'output') return void pipe.push(event.bytes);
      channel.close();
      if (event.type === 'error') return void this.emit('error', new Error(event.message));
      [this.exitCode, this.signalCode] = [event.exitCode, event.signalCode];
      this.emit('exit');
    });
  }
}
