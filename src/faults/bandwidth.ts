import type { MessageClass } from '../replication/messages/message-class.ts';
import { isFor, type FlowShape, type ShapePart } from './shape.ts';

/** A connection gets at most this many bytes at a time, so that a small frame never waits for all of a large one. */
const quantumBytes = 16 * 1024;
/** At a low rate it gets what the link sends in 5 ms, so that bytes trickle; but always at least one TCP segment. */
const quantumMs = 5;
const segmentBytes = 1448;
/** After an idle time, a link may send the bytes of this time at once. */
const burstMs = 10;
/** If a connection had to wait, it may catch up this much, so that late timers do not lower the rate. */
const catchUpMs = 2000;

/** Limits a rate with a virtual clock: each byte moves it on by the time that the byte takes. */
export class Bucket {
  readonly #bytesPerMs: number;
  #freeAt = -Infinity;

  constructor(bytesPerSecond: number) {
    this.#bytesPerMs = bytesPerSecond / 1000;
  }

  get freeAt(): number {
    return this.#freeAt;
  }

  get quantumBytes(): number {
    return Math.min(quantumBytes, Math.max(segmentBytes, Math.round(this.#bytesPerMs * quantumMs)));
  }

  take(bytes: number, now: number, waited: boolean): void {
    this.#freeAt = Math.max(this.#freeAt, now - (waited ? catchUpMs : burstMs)) + bytes / this.#bytesPerMs;
  }
}

/** A connection that sends through a gate. It "pays" for its bytes with the bandwidth that it is granted. */
export interface Payer {
  /** The bytes of its first frame or chunk that are not paid yet; null when nothing waits. */
  readonly owes: { readonly class: MessageClass | null; readonly bytes: number } | null;
  pay(bytes: number, now: number): void;
}

/** The bandwidth of one flow. Its connections take turns, with one quantum each. */
export class BandwidthGate {
  readonly #limits: readonly { readonly part: ShapePart; readonly bucket: Bucket }[];
  #payers: Payer[] = [];
  /** The buckets that connections were still waiting for after the last `serve`. */
  #awaited: ReadonlySet<Bucket> = new Set();

  constructor(shape: FlowShape) {
    this.#limits = shape.flatMap((part) =>
      part.bytesPerSecond === null ? [] : [{ part, bucket: new Bucket(part.bytesPerSecond) }],
    );
  }

  /** True when no bandwidth limit applies to frames of this class. */
  isOpen(messageClass: MessageClass | null): boolean {
    return this.#limits.every(({ part }) => !isFor(part, messageClass));
  }

  /** The quantum for bytes without a class. */
  get quantumBytes(): number {
    return this.#quantumOf(this.#bucketsOf(null));
  }

  join(payer: Payer): void {
    if (!this.#payers.includes(payer)) this.#payers.push(payer);
  }

  leave(payer: Payer): void {
    this.#payers = this.#payers.filter((one) => one !== payer);
  }

  /** Call this after a hold. Nothing could be sent during that time, so there is nothing to catch up. */
  forgetWaits(): void {
    this.#awaited = new Set();
  }

  /** Grants the bandwidth that is free now. Returns when there will be more, or null when no connection waits. */
  serve(now: number): number | null {
    let refused = 0;
    while (refused < this.#payers.length) {
      const payer = this.#payers.shift()!;
      const { owes } = payer;
      if (owes === null) continue;
      const buckets = this.#bucketsOf(owes.class);
      if (buckets.some((bucket) => bucket.freeAt > now)) {
        this.#payers.push(payer);
        refused += 1;
        continue;
      }
      const bytes = Math.min(owes.bytes, this.#quantumOf(buckets));
      for (const bucket of buckets) bucket.take(bytes, now, this.#awaited.has(bucket));
      payer.pay(bytes, now);
      if (payer.owes !== null) this.join(payer);
      refused = 0;
    }
    const classes = this.#payers.flatMap(({ owes }) => (owes === null ? [] : [owes.class]));
    this.#awaited = new Set(classes.flatMap((one) => this.#bucketsOf(one)));
    return classes.length === 0 ? null : Math.min(...classes.map((one) => this.#freeAt(one)));
  }

  #quantumOf(buckets: readonly Bucket[]): number {
    return Math.min(quantumBytes, ...buckets.map((bucket) => bucket.quantumBytes));
  }

  #freeAt(messageClass: MessageClass | null): number {
    return Math.max(...this.#bucketsOf(messageClass).map((bucket) => bucket.freeAt));
  }

  #bucketsOf(messageClass: MessageClass | null): readonly Bucket[] {
    return this.#limits.filter(({ part }) => isFor(part, messageClass)).map(({ bucket }) => bucket);
  }
}
