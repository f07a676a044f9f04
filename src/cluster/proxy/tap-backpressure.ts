/**
 * Decides when a tap stops reading from the server: while the pipe to the client has no room, with one exception.
 *
 * Some clients, such as redis-py, read only when they have written a whole pipeline. If the tap holds back too many of their
 * requests (the backlog), they block, and only replies can empty it. To avoid that deadlock, the tap then reads on, up to a limit.
 */
import type { Socket } from 'node:net';
import type { GuardedReader } from './guarded-reader.ts';
import type { Room } from './room.ts';

export class TapBackpressure {
  readonly #server: Socket;
  readonly #reader: GuardedReader;
  readonly #room: () => Room;
  /** The bytes that the pipe to the client has got since it asked for a pause; null while it has room. */
  #excessBytes: number | null = null;

  constructor(server: Socket, reader: GuardedReader, room: () => Room) {
    this.#server = server;
    this.#reader = reader;
    this.#room = room;
  }

  get isBacklogFull(): boolean {
    const backlog = this.#reader.backlogBytes;
    return backlog > 0 && backlog >= this.#room().waiting;
  }

  /** Too many replies wait for a client that does not read. */
  get isFlooded(): boolean {
    return this.#excessBytes !== null && this.#excessBytes > this.#room().inFlight;
  }

  pause(): void {
    this.#excessBytes = 0;
    this.update();
  }

  resume(): void {
    this.#excessBytes = null;
    this.#server.resume();
  }

  noteReply(bytes: number): void {
    if (this.#excessBytes !== null) this.#excessBytes += bytes;
  }

  /** Call it when the backlog or the waiting replies may have changed. */
  update(): void {
    if (this.#excessBytes === null) return;
    const mustReadOn = this.isBacklogFull && this.#excessBytes < 2 * this.#room().inFlight;
    if (mustReadOn) this.#server.resume();
    else this.#server.pause();
  }
}
