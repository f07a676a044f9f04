import type { Socket } from 'node:net';

/** The most that one read of a socket returns (libuv). */
export const readBytes = 64 * 1024;

/**
 * The options of the sockets on both sides of a link.
 *
 * - `noDelay`: Nagle's algorithm would turn 1.5 ms into 44 ms.
 * - `allowHalfOpen`: each direction passes its FIN on by itself.
 * - `highWaterMark: 1`: a paused socket stops after one read, and `writableNeedDrain` means that the kernel did not
 *   take everything. With the default, a paused socket would read 64 KiB more. Throughput is the same, because
 *   back-pressure depends on `writableLength`, and not on the result of `write`.
 */
export const socketOptions = { noDelay: true, allowHalfOpen: true, highWaterMark: 1 } as const;

/** The part of a socket that a pipe reads from. */
export interface PipeSource {
  on(event: 'data' | 'end', listener: (chunk: Buffer) => void): unknown;
  pause(): void;
  resume(): void;
}

/** The part of a socket that a pipe writes to. */
export interface PipeSink {
  readonly writableLength: number;
  readonly writableNeedDrain: boolean;
  on(event: 'drain', listener: () => void): unknown;
  write(chunk: Buffer): void;
  cork?(): void;
  uncork?(): void;
  end(): void;
}

/** True while the kernel has not taken everything that was written. The event `drain` follows. */
export function isBlocked(socket: PipeSink): boolean {
  return socket.writableNeedDrain && socket.writableLength > 0;
}

/**
 * Sends RST at once: bytes that were written and have not left are lost. A socket that is still connecting is only
 * destroyed, because `resetAndDestroy` would wait, and send what was written. If FIN is just leaving, RST follows it,
 * because Node.js 26.15 would fail with EINVAL and never close the socket.
 */
export function resetSocket(socket: Socket): void {
  if (socket.destroyed) return;
  if (socket.connecting) socket.destroy();
  else if (socket.writableEnded && !socket.writableFinished && socket.writableLength === 0) {
    socket.once('finish', () => socket.resetAndDestroy());
  } else socket.resetAndDestroy();
}
