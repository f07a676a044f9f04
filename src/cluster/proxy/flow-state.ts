/**
 * A flow is one direction of a link of the proxy, such as from n1 to n2. All connections of the link share its state:
 *
 *     no fault                      state `pass`,  shaping null
 *     link n1:n2 --delay 50ms       state `pass`,  shaping with a delay of 50 ms
 *     cut n1:n2                     state `hold`,  hits [the counter of that fault]
 *
 * A shape is the delay, bandwidth, loss and so on of a flow that passes. A `Hit` counts the traffic that one fault affects.
 */
import type { Flow } from '../../faults/fault.ts';
import type { SharedFlow } from '../../faults/traffic-shaper.ts';
import { BandwidthGate } from '../../faults/bandwidth.ts';
import { distance, isFor, needsFrames, type FlowShape } from '../../faults/shape.ts';
import { createRng, type Rng } from '../../lib/rng.ts';
import type { MessageClass } from '../../replication/messages/message-class.ts';
import type { Timed, TimerQueue } from './timer-queue.ts';
import type { Hit } from './hit.ts';

/** Each connection reads this for each chunk, so it follows a change of the faults (`setJudgement`) at once. */
export interface FlowState {
  readonly flow: Flow;
  /** The latency between the regions of the two ends. No change of the faults removes it. */
  readonly base: FlowShape;
  state: 'pass' | 'hold' | 'reset';
  /** The counters of the faults that cause `state`. A change replaces the array, so `===` detects it. */
  hits: readonly Hit[];
  /** The delay, bandwidth, loss and so on of the flow while it passes; null: none. A change replaces the object. */
  shaping: Shaping | null;
}

/** A shape in force on one flow. The latency between regions (`distance`) is part of it, but counts no hits. */
export class Shaping implements Timed, SharedFlow {
  readonly shape: FlowShape;
  /** Its seed is made from the ids of the faults and the flow, so the same script gets the same random numbers again. */
  readonly rng: Rng;
  readonly gate: BandwidthGate;
  /** True when the stream must be cut into frames. */
  readonly needsFrames: boolean;
  readonly #hits: ReadonlyMap<string, Hit>;
  readonly #slowing = new Map<MessageClass | null, readonly Hit[]>();
  readonly #timers: TimerQueue;
  #serving = false;

  constructor(shape: FlowShape, name: string, hitOf: (id: string) => Hit, timers: TimerQueue) {
    this.shape = shape;
    const faults = shape.map(({ by }) => by).filter((by) => by !== distance);
    this.rng = createRng(`${faults.join(' ')} on ${name}`);
    this.gate = new BandwidthGate(shape);
    this.needsFrames = needsFrames(shape);
    this.#hits = new Map(faults.map((by) => [by, hitOf(by)]));
    this.#timers = timers;
  }

  get hits(): readonly Hit[] {
    return [...this.#hits.values()];
  }

  hit(id: string): Hit | undefined {
    return this.#hits.get(id);
  }

  /** The faults that delay every frame of this class, or limit its bandwidth. */
  slowing(messageClass: MessageClass | null): readonly Hit[] {
    const known = this.#slowing.get(messageClass);
    if (known !== undefined) return known;
    const hits = this.shape
      .filter((part) => part.by !== distance && isFor(part, messageClass))
      .filter((part) => part.delayMs + part.jitterMs > 0 || part.bytesPerSecond !== null)
      .map(({ by }) => this.#hits.get(by)!);
    this.#slowing.set(messageClass, hits);
    return hits;
  }

  /** Grants the connections the bandwidth that is free now, and sets a timer for the next time. */
  serve(now: number): void {
    if (this.#serving) return;
    this.#serving = true;
    const next = this.gate.serve(now);
    this.#serving = false;
    if (next !== null) this.#timers.set(this, next);
  }

  fire(now: number): void {
    this.serve(now);
  }
}
