/**
 * The bytes of one direction of one connection that wait in the proxy: for a heal, for bandwidth, or for a slow receiver.
 *
 * The queue also counts them as hits, the traffic that a fault has affected. For example, a chunk with two frames arrives
 * under the cut f1, and a second cut f2 begins while it waits. Both frames count for f1 and for f2. They count as traffic of
 * the link (`Passed`) only when they leave.
 */
import type { Hit } from './hit.ts';
import type { Scanner } from './scanner.ts';
import { isFrame, type Passed, type TrafficClass, type TrafficCount } from './traffic.ts';

/** Chunks below `smallBytes` are copied into blocks of `blockBytes`, so that single bytes do not cost a Buffer each. */
const smallBytes = 2048;
const blockBytes = 4096;

/**
 * Waiting bytes, and the counts of the frames that begin in them. The class of a frame is unknown until its whole
 * header has come. So a frame may be added late, even after its first bytes have left: it then still counts for this
 * block.
 */
class Block implements TrafficCount {
  /** The scanner as it was before the first byte of this block. With it, a fault that begins later finds the frames. */
  readonly start: Scanner;
  readonly #bytes: Buffer;
  #used: number;
  readonly #hits: Hit[];
  readonly #counts = new Map<TrafficClass, number>();
  /** The link's counter, once the block has left. */
  #passed: Passed | null = null;

  constructor(bytes: Buffer, used: number, hits: readonly Hit[], start: Scanner) {
    this.start = start;
    this.#bytes = bytes;
    this.#used = used;
    this.#hits = [...hits];
  }

  get bytes(): Buffer {
    return this.#bytes.subarray(0, this.#used);
  }

  get frames(): number {
    return [...this.#counts].reduce(
      (sum, [trafficClass, count]) => sum + (isFrame(trafficClass) ? count : 0),
      0,
    );
  }

  /** Appends `chunk` if there is room; else returns false. */
  extend(chunk: Buffer): boolean {
    if (this.#bytes.length - this.#used < chunk.length) return false;
    this.#used += chunk.copy(this.#bytes, this.#used);
    return true;
  }

  add(trafficClass: TrafficClass, count: number): void {
    this.#counts.set(trafficClass, (this.#counts.get(trafficClass) ?? 0) + count);
    for (const hit of this.#hits) hit.add(trafficClass, count);
    this.#passed?.add(trafficClass, count);
  }

  /** Counts these bytes for `hit` too, once. */
  heldBy(hit: Hit, connection: object): void {
    if (this.#hits.includes(hit)) return;
    this.#hits.push(hit);
    hit.addBytes(connection, this.#used);
    for (const [trafficClass, count] of this.#counts) hit.add(trafficClass, count);
  }

  pass(passed: Passed): Buffer {
    this.#passed = passed;
    passed.bytes += this.#used;
    for (const [trafficClass, count] of this.#counts) passed.add(trafficClass, count);
    return this.bytes;
  }
}

export class HoldQueue {
  #blocks: Block[] = [];
  #bytes = 0;
  /** The faults that held the flow when the last block began. A chunk under other faults begins a new block. */
  #lastHits: readonly Hit[] | null = null;

  get bytes(): number {
    return this.#bytes;
  }

  /** Frames that began in the waiting bytes. */
  get frames(): number {
    return this.#blocks.reduce((sum, block) => sum + block.frames, 0);
  }

  /**
   * Adds `chunk` without copying it, unless it is small. `scanner` must stand before its first byte. Returns the
   * counter for the frames that begin in it.
   */
  append(chunk: Buffer, hits: readonly Hit[], connection: object, scanner: Scanner): TrafficCount {
    this.#bytes += chunk.length;
    for (const hit of hits) hit.addBytes(connection, chunk.length);
    const last = this.#blocks.at(-1);
    if (last !== undefined && hits === this.#lastHits && chunk.length < smallBytes && last.extend(chunk))
      return last;
    const block = this.#blockOf(chunk, hits, scanner.fork());
    this.#blocks.push(block);
    this.#lastHits = hits;
    return block;
  }

  /** Counts all waiting bytes for `hits` too. */
  heldBy(hits: readonly Hit[], connection: object): void {
    for (const block of this.#blocks) {
      for (const hit of hits) block.heldBy(hit, connection);
    }
  }

  /** The block that `shift` returns next. */
  get first(): Block | null {
    return this.#blocks[0] ?? null;
  }

  shift(): Block | null {
    const block = this.#blocks.shift();
    if (block === undefined) return null;
    this.#bytes -= block.bytes.length;
    return block;
  }

  clear(): void {
    this.#blocks = [];
    this.#bytes = 0;
  }

  #blockOf(chunk: Buffer, hits: readonly Hit[], start: Scanner): Block {
    if (chunk.length >= smallBytes) return new Block(chunk, chunk.length, hits, start);
    const bytes = Buffer.allocUnsafeSlow(blockBytes);
    return new Block(bytes, chunk.copy(bytes), hits, start);
  }
}
