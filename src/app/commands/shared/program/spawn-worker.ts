/** The thread of `restricted-spawn.ts`. It closes the ports to itself, and then starts the programs that it is asked for. */
import { spawn, type SpawnOptions } from 'node:child_process';
import type { Duplex } from 'node:stream';
import { parentPort, workerData, type MessagePort } from 'node:worker_threads';
import { denyConnections } from '../../../../cluster/os/landlock.ts';
import { messageOf } from '../../../../lib/text.ts';

export interface SpawnRequest {
  readonly file: string;
  readonly args: readonly string[];
  readonly options: SpawnOptions;
  /** Shared memory. The thread stores the pid in it, or -1 if the program could not start. */
  readonly pid: Int32Array;
  /** Takes each `ChildEvent`, and brings the input for file descriptor 3, with null at its end. */
  readonly channel: MessagePort;
}

export type ChildEvent =
  | { readonly type: 'exit'; readonly exitCode: number | null; readonly signalCode: NodeJS.Signals | null }
  | { readonly type: 'error'; readonly message: string }
  | { readonly type: 'output'; readonly bytes: Uint8Array };

denyConnections(workerData as readonly number[]);
parentPort!.on('message', (request: SpawnRequest) => {
  Atomics.store(request.pid, 0, start(request) ?? -1);
  Atomics.notify(request.pid, 0);
});
parentPort!.postMessage('ready');

function start({ file, args, options, channel }: SpawnRequest): number | undefined {
  const tell = (event: ChildEvent): void => channel.postMessage(event);
  const tellError = (error: unknown): void => tell({ type: 'error', message: messageOf(error) });
  try {
    const child = spawn(file, args, options).on('error', tellError);
    child.on('exit', (exitCode, signalCode) => tell({ type: 'exit', exitCode, signalCode }));

    // The program may end at any moment, and its exit reports that.
    const pipe = (child.stdio[3] as Duplex | undefined)?.on('error', () => {});
    pipe?.on('data', (bytes: Uint8Array) => tell({ type: 'output', bytes }));
    channel.on('message', (bytes: Uint8Array | null) => (bytes === null ? pipe?.end() : pipe?.write(bytes)));
    return child.pid;
  } catch (error) {
    tellError(error);
    return undefined;
  }
}
