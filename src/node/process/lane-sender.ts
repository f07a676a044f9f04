/**
 * Sends the messages of one *lane* to one peer. A node has a TCP connection for each lane: `ctl` for heartbeats and acks,
 * `log` for writes, and `bulk` for copies of data. So a heartbeat never waits behind a snapshot.
 *
 * It dials when there is a message to send, and dials again only after an error or a close. It has no timeout, because a link
 * that a fault holds is not dead. No message is sent twice: those written to a lost connection are lost. Queued messages
 * leave on the next connection, so that the peer sees the gap sooner, and asks again before the leader's next probe.
 */
import { connect, type Socket } from 'node:net';
import type { Rng } from '../../lib/rng.ts';
import type { Lane } from '../../replication/messages/message-class.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { Message } from '../../replication/protocol.ts';
import type { NodeClock } from './clock.ts';
import type { Counters } from './counters.ts';
import { encodeFrames } from './frame-codec.ts';
import type { Hello } from './hello.ts';
import { MessageQueue, type Queued } from './message-queue.ts';
import type { MessageRecorder } from './recording/message-recorder.ts';

/**
 * The limit for a queue and its socket, for each shard. All lanes to a peer together stay under 1.5 MiB, even if
 * `bulk` has a chunk of 256 KiB that is larger as JSON: an empty queue accepts any message.
 */
const queueLimitBytes: Readonly<Record<Lane, number>> = {
  ctl: 64 * 1024,
  log: 1088 * 1024,
  bulk: 256 * 1024,
};
/** The size of one write. It has several frames, because a write costs more than a frame. */
const writeBytes = 64 * 1024;
const backoffMs = { min: 50, max: 500 };
/** After a connection that lasted this long, the backoff starts again at its minimum. */
const stableMs = 1000;

export interface LaneSenderOptions {
  readonly to: NodeId;
  readonly port: number;
  readonly lane: Lane;
  /** The number of shards that share the lane. The limit of the queue grows with it. */
  readonly shards: number;
  readonly clock: NodeClock;
  readonly rng: Rng;
  readonly counters: Counters;
  readonly recorder?: MessageRecorder | undefined;
  /** Creates a new hello for each dial. */
  hello(): Hello;
  /** Called when the queue overflows; not again before it has been empty. */
  onOverflow(to: NodeId, lane: Lane): void;
}

interface Outgoing extends Queued {
  readonly frames: readonly Buffer[];
  /** Null if the node does not record. */
  readonly sentUs: number | null;
}

export class LaneSender {
  readonly #options: LaneSenderOptions;
  readonly #queue = new MessageQueue<Outgoing>();
  /** The remaining frames of a message whose first frames were written to the current connection. */
  #remaining: Buffer[] = [];
  /** For the recording: the times of the first and the last message that were written to the current connection. */
  #firstUs: number | null = null;
  #lastUs: number | null = null;
  #socket: Socket | null = null;
  #connected = false;
  #connectedAt = 0;
  #failures = 0;
  /** The earliest time for the next dial. */
  #notBefore = 0;
  #redial: NodeJS.Timeout | null = null;
  #flushing = false;
  #overflowing = false;
  #closed = false;

  constructor(options: LaneSenderOptions) {
    this.#options = options;
  }

  /** The bytes that wait in this process, here or in the socket. */
  get queuedBytes(): number {
    const current = this.#remaining.reduce((sum, frame) => sum + frame.length, 0);
    return this.#queue.bytes + current + (this.#socket?.writableLength ?? 0);
  }

  send(message: Message, shard: number): void {
    if (this.#closed) return;
    const { to, lane, recorder } = this.#options;
    const sentUs = recorder?.noteSent(to, lane, message, shard) ?? null;
    let frames;
    try {
      frames = encodeFrames(message, shard, sentUs);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      this.#options.counters.count('message-too-large');
      return this.#noteUnsent('dropped', sentUs);
    }

    const bytes = frames.reduce((sum, frame) => sum + frame.length, 0);
    if (!this.#makeRoom(bytes)) return this.#noteUnsent('dropped', sentUs);
    // The queue needs only the class. The whole message would take as much memory again as its frames.
    const replaced = this.#queue.push({ message: { class: message.class }, shard, frames, bytes, sentUs });
    if (replaced !== undefined) this.#noteUnsent('replaced', replaced.sentUs);
    this.#scheduleFlush();
  }

  close(): void {
    this.#closed = true;
    if (this.#redial !== null) clearTimeout(this.#redial);
    this.#socket?.destroy();
  }

  /**
   * Drops and counts a message when the queue is full. On `ctl` it drops the oldest, because the newest describes the
   * current state. On the other lanes it drops the new one, because the receiver can use the messages before a gap, but
   * not those after it.
   */
  #makeRoom(bytes: number): boolean {
    const { lane, shards, counters } = this.#options;
    while (this.queuedBytes > 0 && this.queuedBytes + bytes > queueLimitBytes[lane] * shards) {
      this.#reportOverflow();
      counters.count('queue-full');
      const oldest = lane === 'ctl' ? this.#queue.shift() : undefined;
      if (oldest === undefined) return false;
      this.#noteUnsent('dropped', oldest.sentUs);
    }
    return true;
  }

  #noteUnsent(why: 'dropped' | 'replaced', sentUs: number | null): void {
    if (sentUs !== null) this.#options.recorder?.noteUnsent(why, sentUs);
  }

  #reportOverflow(): void {
    if (this.#overflowing) return;
    this.#overflowing = true;
    this.#options.onOverflow(this.#options.to, this.#options.lane);
  }

  #scheduleFlush(): void {
    if (this.#socket === null) this.#dialWhenDue();
    else if (this.#connected && !this.#flushing) {
      this.#flushing = true;
      // A microtask runs after the replica's current batch of inputs, so all its messages leave in one write.
      queueMicrotask(() => {
        this.#flushing = false;
        this.#flush();
      });
    }
  }

  #dialWhenDue(): void {
    if (this.#redial !== null || this.#closed) return;
    const waitMs = this.#notBefore - this.#options.clock.now();
    if (waitMs <= 0) {
      this.#dial();
      return;
    }
    this.#redial = setTimeout(
      () => {
        this.#redial = null;
        this.#dial();
      },
      Math.ceil(this.#options.clock.timerMs(waitMs)),
    );
  }

  #dial(): void {
    const socket = connect({ host: '127.0.0.1', port: this.#options.port, noDelay: true });
    this.#socket = socket;
    socket.on('connect', () => {
      this.#connected = true;
      this.#connectedAt = this.#options.clock.now();
      for (const frame of encodeFrames(this.#options.hello())) socket.write(frame);
      this.#flush();
    });
    socket.on('drain', () => this.#flush());
    // The peer must not write on this connection.
    socket.on('data', () => {
      this.#options.counters.count('bytes-back');
      socket.destroy();
    });
    // 'close' follows.
    socket.on('error', () => undefined);
    socket.on('close', () => this.#onClose());
  }

  #flush(): void {
    const socket = this.#socket;
    if (socket === null || !this.#connected || socket.destroyed) return;
    while (!socket.writableNeedDrain) {
      const batch = this.#takeBatch();
      if (batch.length === 0) break;
      socket.write(batch.length === 1 ? batch[0]! : Buffer.concat(batch));
    }
    if (this.#queue.size === 0 && this.#remaining.length === 0) this.#overflowing = false;
  }

  #takeBatch(): Buffer[] {
    const batch: Buffer[] = [];
    for (let bytes = 0; bytes < writeBytes;) {
      if (this.#remaining.length === 0) {
        const item = this.#queue.shift();
        if (item === undefined) break;
        this.#remaining = [...item.frames];
        this.#firstUs ??= item.sentUs;
        this.#lastUs = item.sentUs;
      }
      const frame = this.#remaining.shift()!;
      batch.push(frame);
      bytes += frame.length;
    }
    return batch;
  }

  #onClose(): void {
    const now = this.#options.clock.now();
    if (this.#connected && now - this.#connectedAt >= stableMs) this.#failures = 0;
    this.#socket = null;
    this.#connected = false;
    if (this.#remaining.length > 0) this.#options.counters.count('cut-message');
    this.#remaining = [];
    const { to, lane, recorder } = this.#options;
    // If this node has closed the connection itself, its messages may still arrive.
    if (this.#firstUs !== null && !this.#closed) recorder?.noteBroken(to, lane, this.#firstUs, this.#lastUs!);
    this.#firstUs = null;

    // Exponential backoff with jitter. The rng is seeded, so a repeated run draws the same delays.
    const maxDelayMs = Math.min(backoffMs.max, backoffMs.min * 2 ** this.#failures);
    const minDelayMs = Math.max(backoffMs.min, maxDelayMs / 2);
    this.#failures = Math.min(this.#failures + 1, 16);
    this.#notBefore = now + this.#options.rng.between(minDelayMs, maxDelayMs);
    if (this.#queue.size > 0) this.#dialWhenDue();
  }
}
