import { Agent } from 'node:http';
import type { Socket } from 'node:net';
import { connectionEndings } from './unanswered.ts';

/**
 * An HTTP agent that sends all requests on one given socket, and fails once that has closed. A usual agent would connect
 * again by itself, and the caller could not tell whether a request was sent.
 */
export class OneSocketAgent extends Agent {
  #unused: Socket | null;

  constructor(socket: Socket) {
    super({ keepAlive: true, maxSockets: 1 });
    this.#unused = socket;
  }

  override createConnection(_: unknown, done?: (error: Error | null, socket: Socket) => void): Socket | null {
    const socket = this.#unused;
    this.#unused = null;
    if (socket === null) done?.(new Error(connectionEndings.earlier), undefined as never);
    return socket;
  }
}
