/**
 * Limits the memory that the proxy uses for each direction of a connection. Bytes either wait, as under a cut, or are in
 * flight in a simulated delay. For example, each of 10 clients may have 256 KiB waiting and 32 MiB in flight. Each of 4096
 * clients may have only 128 KiB of either.
 */
import { readBytes } from './socket.ts';

/** The limit for waiting bytes, in the proxy's queue and the receiver's socket together. Node.js may have begun one more read. */
export const holdBytes = 256 * 1024;

/** The limits for one direction of a connection, in bytes. */
export interface Room {
  readonly waiting: number;
  /** The limit for the bytes in a delay. 32 MiB allow 320 MB/s at a delay of 100 ms. */
  readonly inFlight: number;
}

export const wholeRoom: Room = { waiting: holdBytes, inFlight: 32 * 1024 * 1024 };
/** The limit for all connections of clients together. With many of them, each gets a smaller share. */
const sharedBytes = 512 * 1024 * 1024;

export function roomFor(connections: number): Room {
  const share = Math.floor(sharedBytes / Math.max(1, connections));
  if (share >= wholeRoom.inFlight) return wholeRoom;
  // With less room than one read needs, the proxy would never read.
  return { waiting: Math.max(readBytes, Math.min(holdBytes, share)), inFlight: share };
}
