/**
 * Holds the bytes of one direction of one connection while a shape applies to them: a delay, a limit of bandwidth, loss and
 * so on. `TrafficShaper`, which the simulator uses too, decides what leaves when. This class feeds it segments, and counts
 * what the faults do to them.
 *
 * For example, a chunk has two and a half frames. Under a plain delay it is one segment. Loss, duplicates, reordering and
 * filters pick single frames, so under them it gives two segments, and the half frame waits in `#partial` for its rest.
 */
import type { Flow, FlowCount } from '../../faults/fault.ts';
import { TrafficShaper, type TrafficShaperHost, type Sent } from '../../faults/traffic-shaper.ts';
import type { FrameOutcome } from '../../faults/shape.ts';
import { noCount, type LatestFrame } from './frame-scanner.ts';
import type { Shaping } from './flow-state.ts';
import type { Scanner } from './scanner.ts';
import { Segment } from './segment.ts';

/** The part of a pipe that its shaped stream uses. */
export interface ShapedStreamHost {
  readonly connection: object;
  readonly flow: Flow;
  /** False while the flow is held. */
  readonly passing: boolean;
  /** Bandwidth was granted: bytes may be due, and there may be room for more. */
  onPaid(now: number): void;
}

export class ShapedStream implements TrafficShaperHost<Segment> {
  readonly #host: ShapedStreamHost;
  readonly #shaper: TrafficShaper<Segment>;
  #shaping: Shaping | null;
  /** Each segment once, however many copies of it there are. */
  readonly #segments = new Set<Segment>();
  /** The pieces of a frame whose end has not come yet. */
  #partial: Buffer[] = [];
  /** True when `#partial` has the first byte of its frame. */
  #partialHasStart = false;
  #bytes = 0;
  /** True when the last byte that left was the last of a message, so that a frame out of order may follow it. */
  #betweenMessages: boolean;

  constructor(host: ShapedStreamHost, shaping: Shaping | null, isBetweenMessages: boolean) {
    this.#host = host;
    this.#shaper = new TrafficShaper(this, shaping);
    this.#shaping = shaping;
    this.#betweenMessages = isBetweenMessages;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get frames(): number {
    return [...this.#segments].reduce((sum, segment) => sum + segment.frames, this.#partialHasStart ? 1 : 0);
  }

  /** True while the oldest bytes in flight belong to the control lane. */
  get isControl(): boolean {
    const [oldest] = this.#segments;
    return oldest?.isControl === true;
  }

  get empty(): boolean {
    return this.#bytes === 0 && this.#shaper.empty && !this.#shaper.needsFrames;
  }

  /** False while bytes wait for bandwidth: the others stay in the hold queue. */
  get ready(): boolean {
    return this.#shaper.ready;
  }

  get passing(): boolean {
    return this.#host.passing;
  }

  /** Applies another shape, also to the bytes that are already in flight. */
  reshape(shaping: Shaping | null, now: number): void {
    this.#shaping = shaping;
    this.#shaper.reshape(shaping, now);
  }

  freeze(now: number): void {
    this.#shaper.freeze(now);
  }

  thaw(now: number): void {
    this.#shaper.thaw(now);
  }

  /** `scanner` must stand before the first byte of `chunk`. */
  take(chunk: Buffer, scanner: Scanner, now: number): void {
    this.#bytes += chunk.length;
    const { frames } = scanner;
    if (!this.#needsFrames || frames === null || frames.garbage) {
      return this.#addChunk(chunk, scanner, now);
    }
    for (let at = 0; at < chunk.length;) {
      if (this.#partial.length === 0) this.#partialHasStart = frames.betweenFrames;
      const bytes = frames.step(chunk, at, noCount);
      this.#partial.push(chunk.subarray(at, at + bytes));
      at += bytes;
      if (frames.garbage) this.#flushPartial(now);
      else if (frames.betweenFrames) this.#addFrame(frames.latest!, now);
    }
  }

  /** The source's end leaves after all bytes. `reset` drops the bytes first. */
  finish(end: 'fin' | 'reset', now: number): void {
    if (end === 'reset') this.clear();
    this.#flushPartial(now);
    this.#shaper.enterLast(new Segment(Buffer.alloc(0), true, end), now);
  }

  /** The next segment that is due; null when none is. */
  next(now: number): Segment | null {
    if (!this.#betweenMessages) this.#dropStranded();
    const segment = this.#shaper.next(now, this.#betweenMessages);
    if (segment === null) return null;
    this.#betweenMessages = segment.endsMessage;
    this.#removeCopy(segment);
    return segment;
  }

  dueAt(): number | null {
    return this.#shaper.dueAt(this.#betweenMessages);
  }

  clear(): void {
    this.#shaper.clear();
    this.#partial = [];
    this.#partialHasStart = false;
    this.#segments.clear();
    this.#bytes = 0;
  }

  onPaid(now: number): void {
    this.#host.onPaid(now);
  }

  /** The shaper has decided about a segment. `line` is its copy in the usual order, and `strays` are those out of order. */
  onOutcome(segment: Segment, sent: Sent, outcome: FrameOutcome): void {
    const { lostBy, stalledBy, strays } = outcome;
    if (this.#shaping !== null) this.#count(this.#shaping, segment, sent, { lostBy, stalledBy, strays });
    segment.copies = strays.length + (outcome.line === null ? 0 : 1);
    this.#bytes += (segment.copies - 1) * segment.bytes.length;
    if (segment.copies === 0) this.#segments.delete(segment);
  }

  /**
   * True while the stream is cut into frames. After the end of a fault, that goes on until the current frame is complete,
   * no frame is out of order, and no message is half lost.
   */
  get #needsFrames(): boolean {
    return this.#shaping?.needsFrames === true || this.#partial.length > 0 || this.#shaper.needsFrames;
  }

  #removeCopy(segment: Segment): void {
    this.#bytes -= segment.bytes.length;
    if (segment.copies > 1) segment.copies -= 1;
    else this.#segments.delete(segment);
  }

  /**
   * Drops the frames that were out of order when the stream ended within a message, because its sender died. The
   * receiver would take them for a part of that message.
   */
  #dropStranded(): void {
    for (const { item, by } of this.#shaper.takeStranded()) {
      this.#removeCopy(item);
      if (!this.#segments.has(item) && !item.hasPassed) this.#shaping?.hit(by)?.count('lost', 1);
    }
  }

  #addChunk(chunk: Buffer, scanner: Scanner, now: number): void {
    const shaping = this.#shaping;
    // Under a limit of bandwidth, the chunk leaves in slices.
    const isUnlimited = shaping === null || shaping.gate.isOpen(null);
    const sliceBytes = isUnlimited ? chunk.length : shaping.gate.quantumBytes;
    for (let at = 0; at < chunk.length; at += sliceBytes) {
      const bytes = chunk.subarray(at, at + sliceBytes);
      const segment = new Segment(bytes, false, null);
      scanner.scan(bytes, segment);
      segment.endsMessage = scanner.frames?.betweenMessages ?? true;

      // `sent.bytes` is what packet loss can hit, which stalls a stream of a foreign protocol. It is 0 for replab's own
      // frames, because they are added as chunks only while no fault can lose them.
      const isForeign = scanner.frames === null || scanner.frames.garbage;
      const sent = {
        class: null,
        bytes: isForeign ? bytes.length : 0,
        isWholeMessage: true,
        isContinuation: false,
        isContinued: false,
      };
      this.#enter(segment, sent, now);
    }
  }

  #addFrame({ class: messageClass, part, parts }: LatestFrame, now: number): void {
    const bytes = this.#partial.length === 1 ? this.#partial[0]! : Buffer.concat(this.#partial);
    const hasStart = this.#partialHasStart;
    this.#partial = [];
    this.#partialHasStart = false;
    const segment = new Segment(bytes, part === parts - 1, null);
    if (hasStart) segment.add(messageClass, 1);
    const sent = {
      class: messageClass,
      bytes: bytes.length,
      isWholeMessage: parts === 1,
      isContinuation: part > 0,
      isContinued: part < parts - 1,
    };
    // The rest of a frame whose beginning has already left must arrive: no fault may lose or move it.
    this.#enter(segment, hasStart ? sent : null, now);
  }

  /** Sends the pieces of an incomplete frame as they are. */
  #flushPartial(now: number): void {
    if (this.#partial.length === 0) return;
    const segment = new Segment(Buffer.concat(this.#partial), false, null);
    this.#partial = [];
    this.#partialHasStart = false;
    this.#enter(segment, null, now);
  }

  /** `sent` describes the segment to the faults. Null: no fault may lose or move it. */
  #enter(segment: Segment, sent: Sent | null, now: number): void {
    this.#segments.add(segment);
    this.#shaper.enter(segment, sent, segment.bytes.length, now);
  }

  /** Counts the segment for each fault that has slowed, lost, stalled, duplicated or reordered it. */
  #count(
    shaping: Shaping,
    segment: Segment,
    sent: Sent,
    { lostBy, stalledBy, strays }: Pick<FrameOutcome, 'lostBy' | 'stalledBy' | 'strays'>,
  ): void {
    const hits = new Set(lostBy === null ? shaping.slowing(sent.class) : []);
    const note = (id: string | null, what: FlowCount): void => {
      // A fault that ended in the middle of a message still loses the rest of it. Its counts are final by then.
      const hit = id === null ? undefined : shaping.hit(id);
      if (hit === undefined) return;
      hits.add(hit);
      hit.count(what, 1);
    };
    note(lostBy, 'lost');
    if (lostBy !== null && !sent.isContinuation)
      shaping.hit(lostBy)?.recorder?.noteLost(this.#host.flow.from, segment.bytes);
    note(stalledBy, 'stalled');
    for (const { by, why } of strays) note(by, why === 'duplicate' ? 'duplicated' : 'reordered');
    segment.hitBy([...hits], this.#host.connection);
  }
}
