/**
 * A pipe moves the bytes of one direction of one connection through the proxy, and applies the network faults to them.
 *
 *     source ──> hold queue ──> bandwidth ──> delay line ──> sink
 *                HoldQueue      └───── ShapedStream ────┘
 *
 * Without a fault, a chunk goes straight to the sink. Under a cut, the flow (this direction of the link) is held: the chunk
 * waits in the queue, and leaves after the heal. Under a shape (a delay, a limit of bandwidth, loss and so on), it passes the
 * `ShapedStream`. `#receive` decides where a new chunk goes, and `release` moves on what has waited.
 */
import type { Flow } from '../../faults/fault.ts';
import type { Timed, TimerQueue } from './timer-queue.ts';
import type { FlowState } from './flow-state.ts';
import { HoldQueue } from './hold-queue.ts';
import type { Scanner } from './scanner.ts';
import { ShapedStream, type ShapedStreamHost } from './shaped-stream.ts';
import type { Room } from './room.ts';
import { isBlocked, readBytes, type PipeSink, type PipeSource } from './socket.ts';
import type { Passed } from './traffic.ts';

/** Counts the chunks of all connections. A connection's latest number shows how long it has been quiet. */
let arrivals = 0;

/** The pipe writes about this much before it checks whether the kernel took it all. */
const batchBytes = 256 * 1024;

/**
 * How far the end of the source's stream has come.
 *
 * - `open`: the stream goes on.
 * - `ended`: the pipe has read FIN, and sends it on after the bytes.
 * - `passed`: the pipe has sent FIN on.
 * - `reset`: the pipe has read RST and dropped the bytes. It still has to send RST on.
 * - `dead`: the pipe sends nothing any more.
 */
type End = 'open' | 'ended' | 'passed' | 'reset' | 'dead';

/** The part of a link that all its pipes share. */
export interface PipeLink {
  readonly passed: Passed;
  readonly timers: TimerQueue;
  room(): Room;
}

/**
 * A pipe keeps these rules:
 *
 * 1. Bytes leave in the order in which they came, and FIN leaves after them: while anything waits, new bytes wait
 *    behind it. Only faults that reorder or duplicate change this order, and only for whole frames.
 * 2. While the flow is held, nothing leaves: no byte, no FIN, no RST. Bytes that the sink already has still arrive.
 * 3. While the flow is held, the pipe goes on reading up to `holdBytes`, so that it notices the end of its source. The
 *    rest stays in the sender's kernel. Otherwise it reads only while the sink takes everything (back-pressure), or
 *    while the delay line has room.
 * 4. When the source sends RST, its bytes that are still here are lost.
 */
export class Pipe implements Timed, ShapedStreamHost {
  readonly #flow: FlowState;
  readonly #link: PipeLink;
  /** Identifies the connection, so that a fault counts each connection once. */
  readonly connection: object;
  /** Follows the stream up to the last byte that was read. */
  readonly #scanner: Scanner;
  /** Follows the stream up to the last byte that left the queue; null when nothing has left it since it was empty. */
  #shapedScanner: Scanner | null = null;
  readonly #queue = new HoldQueue();
  /** Exists from the first byte that meets a shape until the shape has ended and all bytes have left. */
  #shaped: ShapedStream | null = null;
  /** The source's FIN or RST has entered `#shaped`. */
  #endEntered = false;
  #source: PipeSource | null = null;
  #sink: PipeSink | null = null;
  #resetSink: (() => void) | null = null;
  #reading = false;
  #end: End = 'open';
  #isHeld = false;
  /** The number of the latest chunk (see `arrivals`); 0 before the first. */
  heardAt = 0;

  constructor(flow: FlowState, scanner: Scanner, link: PipeLink, connection: object) {
    this.#flow = flow;
    this.#scanner = scanner;
    this.#link = link;
    this.connection = connection;
  }

  get flow(): Flow {
    return this.#flow.flow;
  }

  get passing(): boolean {
    return this.#mayPass && this.#end !== 'dead';
  }

  get #mayPass(): boolean {
    return this.#flow.state === 'pass' && !this.#isHeld;
  }

  get waiting(): { readonly frames: number; readonly bytes: number } {
    return {
      frames: this.#queue.frames + (this.#shaped?.frames ?? 0),
      bytes: this.#queue.bytes + (this.#shaped?.bytes ?? 0),
    };
  }

  /** The waiting bytes for the status. Delayed heartbeats do not count, or a slow link would never look quiet. */
  get heldBytes(): number {
    return this.#shaped?.isControl === true ? this.#queue.bytes : this.#waitingBytes;
  }

  get #waitingBytes(): number {
    return this.#queue.bytes + (this.#shaped?.bytes ?? 0);
  }

  /** True when the source ended its stream with FIN. */
  get ended(): boolean {
    return this.#end === 'ended' || this.#end === 'passed';
  }

  readFrom(source: PipeSource): void {
    this.#source = source;
    this.#reading = true;
    source.on('data', (chunk: Buffer) => this.#receive(chunk));
    source.on('end', () => this.#onSourceEnd());
  }

  writeTo(sink: PipeSink, reset: () => void): void {
    this.#resetSink = reset;
    this.#sink = sink;
    sink.on('drain', () => this.release());
    this.release();
  }

  /** The flow's faults have changed. They apply to the bytes that are already here too. */
  applyFaults(): void {
    const { hits, state, shaping } = this.#flow;
    const now = performance.now();
    this.#queue.heldBy(hits, this.connection);
    if (this.#end === 'ended' || this.#end === 'reset') this.countHit();
    if (state === 'pass') this.#shaped?.thaw(now);
    else this.#shaped?.freeze(now);
    this.#shaped?.reshape(shaping, now);
    this.release();
  }

  /** Holds this pipe alone, as a fault holds all pipes of its flow. */
  setHeld(isHeld: boolean): void {
    this.#isHeld = isHeld;
    this.release();
  }

  /** Counts this connection as affected by the faults that hold the flow. Call it when a connect, FIN or RST waits. */
  countHit(): void {
    for (const hit of this.#flow.hits) hit.addBytes(this.connection, 0);
  }

  /** The source was reset: its bytes are lost. The sink is reset as soon as the flow passes. */
  passReset(): void {
    if (this.#end === 'dead') return;
    this.#end = 'reset';
    this.#endEntered = false;
    this.#queue.clear();
    this.#shaped?.clear();
    this.countHit();
    this.release();
  }

  /** The sink is gone, or the connection is over. The pipe reads on and drops the bytes, to notice the source's end. */
  stop(): void {
    this.#end = 'dead';
    this.#queue.clear();
    this.#shaped?.clear();
    this.#shaped = null;
    this.#pauseOrResume();
  }

  /** Sends what waits, in order, as far as the flow and the sink allow. */
  release(now = performance.now()): void {
    const sink = this.#sink;
    if (!this.passing || sink === null) return this.#pauseOrResume();
    if (this.#shaped !== null || this.#flow.shaping !== null) return this.#releaseShaped(sink, now);
    if (this.#end === 'reset') return this.#sendEnd('reset', sink);
    while (!isBlocked(sink)) {
      const block = this.#queue.shift();
      if (block === null) break;
      sink.write(block.pass(this.#link.passed));
    }
    if (this.#end === 'ended' && this.#queue.bytes === 0) this.#sendEnd('fin', sink);
    this.#pauseOrResume();
  }

  /** The timer queue calls this when delayed bytes are due. */
  fire(now: number): void {
    this.release(now);
  }

  /** Bandwidth was granted: bytes may be due, and there may be room for more. */
  onPaid(now: number): void {
    this.release(now);
  }

  #receive(chunk: Buffer): void {
    if (this.#end === 'dead') return;
    arrivals += 1;
    this.heardAt = arrivals;
    const sink = this.#sink;
    const { shaping } = this.#flow;
    const isShaped = shaping !== null || this.#shaped !== null;
    const skipsQueue = this.#mayPass && sink !== null && this.#queue.bytes === 0;

    // The fast path, without a fault.
    if (skipsQueue && !isShaped && !isBlocked(sink)) {
      this.#scanner.scan(chunk, this.#link.passed);
      this.#link.passed.bytes += chunk.length;
      sink.write(chunk);
      if (isBlocked(sink)) this.#pauseOrResume();
      return;
    }

    if (skipsQueue && isShaped && this.#ensureShaped().ready) {
      const now = performance.now();
      this.#ensureShaped().take(chunk, this.#scanner, now);
      return this.#releaseShaped(sink, now);
    }

    // The chunk waits: for a heal, for bandwidth, for the sink, or behind earlier bytes.
    const count = this.#queue.append(chunk, this.#flow.hits, this.connection, this.#scanner);
    this.#scanner.scan(chunk, count);
    this.#pauseOrResume();
  }

  #ensureShaped(): ShapedStream {
    const scannerAtNextByte = this.#shapedScanner ?? this.#queue.first?.start ?? this.#scanner;
    const isBetweenMessages = scannerAtNextByte.frames?.betweenMessages ?? true;
    this.#shaped ??= new ShapedStream(this, this.#flow.shaping, isBetweenMessages);
    return this.#shaped;
  }

  #releaseShaped(sink: PipeSink, now: number): void {
    const shaped = this.#ensureShaped();
    this.#fillShaped(shaped, now);
    const { shaping } = this.#flow;
    if (!shaped.ready) shaping?.serve(now);
    this.#writeDue(shaped, sink, now);
    if (this.#end === 'dead' || this.#shaped === null) return;

    // The bytes that have left make room for more.
    this.#fillShaped(shaped, now);
    const due = shaped.dueAt();
    if (due !== null && !isBlocked(sink)) this.#link.timers.set(this, due);
    if (shaping === null && shaped.empty && this.#queue.bytes === 0) this.#shaped = null;
    this.#pauseOrResume();
  }

  /** Moves bytes from the queue into `shaped` as far as bandwidth and room allow, then the source's FIN or RST. */
  #fillShaped(shaped: ShapedStream, now: number): void {
    const { waiting, inFlight } = this.#link.room();
    const max = this.#sink !== null && isBlocked(this.#sink) ? waiting : inFlight;
    while (shaped.ready && shaped.bytes < max) {
      const block = this.#queue.shift();
      if (block === null) break;
      this.#shapedScanner ??= block.start;
      shaped.take(block.bytes, this.#shapedScanner, now);
    }
    if (this.#queue.bytes > 0) return;
    this.#shapedScanner = null;

    const hasSourceEnded = this.#end === 'ended' || this.#end === 'reset';
    if (!hasSourceEnded || this.#endEntered || !shaped.ready) return;
    this.#endEntered = true;
    shaped.finish(this.#end === 'ended' ? 'fin' : 'reset', now);
  }

  #writeDue(shaped: ShapedStream, sink: PipeSink, now: number): void {
    while (!isBlocked(sink)) {
      sink.cork?.();
      let written = 0;
      let segment = shaped.next(now);
      while (segment !== null && segment.end === null) {
        sink.write(segment.pass(this.#link.passed));
        written += segment.bytes.length;
        segment = written < batchBytes ? shaped.next(now) : null;
      }
      sink.uncork?.();
      if (segment !== null && segment.end !== null) this.#sendEnd(segment.end, sink);
      if (written < batchBytes) return;
    }
  }

  #sendEnd(end: 'fin' | 'reset', sink: PipeSink): void {
    if (end === 'reset') {
      this.stop();
      return this.#resetSink?.();
    }
    this.#end = 'passed';
    sink.end();
  }

  #onSourceEnd(): void {
    if (this.#end !== 'open') return;
    this.#end = 'ended';
    this.countHit();
    this.release();
  }

  #pauseOrResume(): void {
    const read = this.#end === 'dead' || this.#hasRoom();
    if (this.#source === null || read === this.#reading) return;
    this.#reading = read;
    if (read) this.#source.resume();
    else this.#source.pause();
  }

  /** Whether the pipe may read one more chunk. */
  #hasRoom(): boolean {
    const shaped = this.#shaped;
    const isHeld = !this.#mayPass;
    const isSinkBlocked = this.#sink !== null && isBlocked(this.#sink);
    if (!isHeld && shaped === null) return this.#queue.bytes === 0 && !isSinkBlocked;

    const unsentBytes = this.#sink?.writableLength ?? 0;
    const room = this.#link.room();
    if (isHeld || shaped === null) return this.#queue.bytes + unsentBytes + readBytes <= room.waiting;
    // Behind a blocked sink, the delay line counts as waiting too. So the source pauses as early as without a shape.
    if (isSinkBlocked) return this.#waitingBytes + unsentBytes + readBytes <= room.waiting;
    return this.#queue.bytes + readBytes <= room.waiting && shaped.bytes < room.inFlight;
  }
}
