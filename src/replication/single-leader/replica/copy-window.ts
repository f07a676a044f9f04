/** The largest window fits into the queue of the bulk lane, so a held link drops nothing. */
const windowBytes = { min: 256, max: 224 * 1024 };
const chunksPerWindow = 4;
/** Chunks may queue on the link for about this long. */
const queueMs = 100;

/**
 * Limits the bytes of a snapshot that are in flight. Heartbeats share the bandwidth of the link, so on a slow link a
 * fixed window would delay them until the follower suspects its leader. As in TCP Vegas, the window grows only while
 * the round trip stays near the shortest one.
 */
export class CopyWindow {
  bytes = windowBytes.min;
  #shortestMs = Number.POSITIVE_INFINITY;

  get chunkBytes(): number {
    return this.bytes / chunksPerWindow;
  }

  noteAck(bytes: number, roundTripMs: number): void {
    // The smallest window causes no queue, so a longer round trip then means that the link has changed.
    if (this.bytes === windowBytes.min || roundTripMs < this.#shortestMs) this.#shortestMs = roundTripMs;
    const change = roundTripMs - this.#shortestMs < queueMs ? bytes : -bytes / 2;
    this.bytes = Math.min(Math.max(this.bytes + change, windowBytes.min), windowBytes.max);
  }
}
