/**
 * A tap parses a client's connection in the proxy, and holds requests back behind a commit (the backlog). This file decides
 * when the tap stops reading replies from the server: while the pipe to the client has no room, with one exception.
 *
 * Some clients, such as redis-py, read only when they have written a whole pipeline. With a full backlog (256 KiB) they block,
 * and only replies can empty it. To avoid that deadlock, the tap then reads on. After 32 MiB of such replies it is flooded, and
 * lets requests pass unparsed until the client has caught up. At 64 MiB it stops reading.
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
  #wasBlocked = false;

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

  /** Notes whether the tap refuses more requests. Returns true if that has just ended, so that a `drain` event is due. */
  noteBlocked(isBlocked: boolean): boolean {
    const wasBlocked = this.#wasBlocked;
    this.#wasBlocked = isBlocked;
    return wasBlocked && !isBlocked;
  }

  /** Call it when the backlog or the waiting replies may have changed. */
  update(): void {
    if (this.#excessBytes === null) return;
    const mustReadOn = this.isBacklogFull && this.#excessBytes < 2 * this.#room().inFlight;
    if (mustReadOn) this.#server.resume();
    else this.#server.pause();
  }
}
