/**
 * The unit that a fault delays, loses, duplicates or reorders: one frame between built-in nodes, or a chunk of bytes.
 * It remembers the frames that begin in it, so that they count for each fault that affects it (`hitBy`), and as traffic of
 * its link when it leaves the proxy (`pass`).
 */
import { messageClasses } from '../../replication/messages/message-class.ts';
import type { Hit } from './hit.ts';
import { isFrame, type Passed, type TrafficClass, type TrafficCount } from './traffic.ts';

export class Segment implements TrafficCount {
  readonly bytes: Buffer;
  /** True when its last byte ends a message, so that a frame out of order may follow it. */
  endsMessage: boolean;
  /** Set on the last segment, which has no bytes and stands for the end of the stream. */
  readonly end: 'fin' | 'reset' | null;
  /** How many copies are in flight. */
  copies = 1;
  readonly #counts: (readonly [TrafficClass, number])[] = [];
  #hits: readonly Hit[] = [];
  #passed: Passed | null = null;

  constructor(bytes: Buffer, endsMessage: boolean, end: 'fin' | 'reset' | null) {
    this.bytes = bytes;
    this.endsMessage = endsMessage;
    this.end = end;
  }

  /** The number of frames that begin in it. */
  get frames(): number {
    return this.#counts.reduce((sum, [trafficClass, count]) => sum + (isFrame(trafficClass) ? count : 0), 0);
  }

  /** True if it has frames of the control lane, such as heartbeats. Each lane has its own connection. */
  get isControl(): boolean {
    return this.#counts.some(
      ([kind]) => isFrame(kind) && kind !== 'hello' && messageClasses[kind].lane === 'ctl',
    );
  }

  get hasPassed(): boolean {
    return this.#passed !== null;
  }

  /** Counts a frame that begins here. This may happen late, when the header came in two pieces. */
  add(trafficClass: TrafficClass, count: number): void {
    this.#counts.push([trafficClass, count]);
    for (const hit of this.#hits) hit.add(trafficClass, count);
    this.#passed?.add(trafficClass, count);
  }

  hitBy(hits: readonly Hit[], connection: object): void {
    this.#hits = hits;
    for (const hit of hits) {
      hit.addBytes(connection, this.bytes.length);
      for (const [trafficClass, count] of this.#counts) hit.add(trafficClass, count);
    }
  }

  pass(passed: Passed): Buffer {
    this.#passed = passed;
    passed.bytes += this.bytes.length;
    for (const [trafficClass, count] of this.#counts) passed.add(trafficClass, count);
    return this.bytes;
  }
}
