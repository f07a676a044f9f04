/**
 * Sends one snapshot, a full copy of the leader's data, to one follower. It is a sliding window with go-back-N: numbered
 * chunks are in flight, and are sent again only if the follower reports a gap.
 *
 * Example: chunks 0 to 3 are sent, and 1 is lost. Both 2 and 3 make the follower report a gap in *round* 0. At the first
 * report the sender goes back to chunk 1 and begins round 1, so it ignores the second.
 */
import type { DiskId, NodeId } from '../../node-id.ts';
import { formatPosition, type Position } from '../../log/position.ts';
import type { MessageInput } from '../../protocol.ts';
import type { SnapshotChunk, SnapshotReader } from '../../store/snapshots.ts';
import { CopyWindow } from './copy-window.ts';
import type { Core } from './core.ts';
import type { SnapshotAck, StreamId } from '../message.ts';

/** Limits the work of one step, because even an empty chunk takes time to read. */
const windowChunks = 8;
const probeMs = 200;
/**
 * A copy resumes after lost messages, a cut or a full disk, for up to this much silence. Then the snapshot is released,
 * because it keeps the log and old values. The copy then starts again, as after a restart of either node or a new leader.
 */
const goneMs = 10_000;

interface ReadChunk {
  readonly chunk: SnapshotChunk;
  sentAtMs: number;
}

export class SnapshotSender {
  readonly disk: DiskId;
  readonly stream: StreamId;
  readonly at: Position;
  /** The copy reads the log after this position. */
  readonly base: Position;
  readonly #core: Core;
  readonly #to: NodeId;
  readonly #id: number;
  readonly #reader: SnapshotReader;
  /** The chunks that were read and not acknowledged. The first one has the number `#acked`. */
  readonly #chunks: ReadChunk[] = [];
  readonly #window = new CopyWindow();
  /** The numbers of chunks that were acknowledged, and sent. */
  #acked = 0;
  #sent = 0;
  #hasReadAll = false;
  #round = 0;
  #heardAtMs: number;
  #sentAtMs: number;

  constructor(core: Core, { from, disk }: MessageInput, stream: StreamId, reader: SnapshotReader) {
    this.#core = core;
    this.#to = from;
    this.disk = disk;
    this.stream = stream;
    this.#id = core.drawId();
    this.#reader = reader;
    ({ last: this.at, base: this.base } = reader.header.head);
    this.#heardAtMs = this.#sentAtMs = core.now;
  }

  /** True if the receiver has answered within an election timeout. */
  get isAnswered(): boolean {
    return this.#core.now - this.#heardAtMs <= this.#core.settings.electionTimeoutMs;
  }

  get isGone(): boolean {
    return !this.isAnswered && this.#core.now - this.#heardAtMs > goneMs;
  }

  /** Answers a subscription. The follower repeats that until it has a stream, so a lost offer needs no timer. */
  offer(): void {
    const { promised: epoch } = this.#core;
    const offer = { id: this.#id, header: this.#reader.header };
    this.#core.send(this.#to, {
      class: 'reject',
      reason: 'needs-snapshot',
      epoch,
      stream: this.stream,
      offer,
      rejoin: this.#core.settings.rejoin,
    });
  }

  onAck({ id, next, gapInRound }: SnapshotAck): void {
    if (id !== this.#id || next < this.#acked) return;
    this.#heardAtMs = this.#core.now;
    for (const { chunk, sentAtMs } of this.#chunks.splice(0, next - this.#acked))
      this.#window.noteAck(chunk.bytes, this.#core.now - sentAtMs);
    this.#acked = next;
    this.#sent = Math.max(this.#sent, next);

    if (gapInRound === this.#round) {
      this.#round += 1;
      this.#sent = next;
    }
    this.#pump();
  }

  /**
   * If the last chunks are lost, no later chunk shows the gap, so an empty message follows them. It uses the same
   * connection (the `bulk` lane), so it shows a gap only if the chunks are lost, and not if they are slow.
   */
  probe(rttMs: number): void {
    const isDue = this.#core.now - this.#sentAtMs >= Math.max(probeMs, 2 * rttMs);
    if (isDue && this.#sent > this.#acked && this.isAnswered) this.#send(null);
  }

  /** `why` is null if the follower has installed the snapshot. */
  release(why: string | null): void {
    this.#reader.release();
    const about = { for: this.#to, at: formatPosition(this.at) };
    const meanwhile = this.#core.store.log.last().index - this.at.index;
    if (why === null) this.#core.trace('snapshot-sent', { ...about, meanwhile });
    else this.#core.trace('snapshot-abandoned', { ...about, why });
  }

  /**
   * Sends chunks while they fit into the window. A chunk has whole rows, so one large value can exceed the window and delay
   * heartbeats, as it can in the log.
   */
  #pump(): void {
    let inFlight = this.#chunks
      .slice(0, this.#sent - this.#acked)
      .reduce((sum, { chunk }) => sum + chunk.bytes, 0);
    for (let next = this.#nextChunk(); next !== undefined; next = this.#nextChunk()) {
      if (inFlight > 0 && inFlight + next.chunk.bytes > this.#window.bytes) return;
      this.#send(next.chunk);
      next.sentAtMs = this.#core.now;
      this.#sent += 1;
      inFlight += next.chunk.bytes;
    }
  }

  #nextChunk(): ReadChunk | undefined {
    const offset = this.#sent - this.#acked;
    if (offset === this.#chunks.length && offset < windowChunks && !this.#hasReadAll) {
      const chunk = this.#reader.next(this.#window.chunkBytes);
      this.#chunks.push({ chunk, sentAtMs: 0 });
      this.#hasReadAll = chunk.end !== null;
    }
    return this.#chunks[offset];
  }

  #send(chunk: SnapshotChunk | null): void {
    const { promised: epoch, now } = this.#core;
    this.#sentAtMs = now;
    this.#core.send(this.#to, {
      class: 'snapshot',
      epoch,
      id: this.#id,
      round: this.#round,
      seq: this.#sent,
      chunk,
    });
  }
}
