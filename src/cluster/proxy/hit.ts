/**
 * Counts the traffic that one fault has affected since it began: its hits. A fault without hits has tested nothing.
 *
 * For example, a cut has held back 20 heartbeats and 3 frames with log entries on two connections. Then `byClass` has both
 * numbers, `payload` is 3, and `connections` is 2. A delay or a limit of bandwidth counts all traffic that passes under it.
 * Loss, duplicates and reordering count only the frames that they pick, and have their own numbers in `counts`.
 */
import type { HitView } from '../../model/snapshot.ts';
import type { FlowCount } from '../../faults/fault.ts';
import type { LinkRecorder } from './link-recorder.ts';
import { isPayload, type TrafficClass, type TrafficCount } from './traffic.ts';

export class Hit implements TrafficCount {
  readonly id: string;
  /** Gets the frames that the fault loses. */
  readonly recorder: LinkRecorder | undefined;
  readonly #byClass = new Map<TrafficClass, number>();
  readonly #connectionsSeen = new WeakSet<object>();
  readonly #closedPorts = new Set<object>();
  readonly #counts: Map<string, number>;
  #payload = 0;
  #bytes = 0;
  #connections = 0;

  /** `counts`: the names of its special counts (see `count`), which begin at 0. */
  constructor(id: string, counts: readonly string[] = [], recorder?: LinkRecorder) {
    this.id = id;
    this.recorder = recorder;
    this.#counts = new Map(counts.map((what) => [what, 0]));
  }

  add(trafficClass: TrafficClass, count: number): void {
    this.#byClass.set(trafficClass, (this.#byClass.get(trafficClass) ?? 0) + count);
    if (isPayload(trafficClass)) this.#payload += count;
  }

  /** Counts bytes held on `connection`. With 0 bytes, the opening or the end of the connection was held. */
  addBytes(connection: object, bytes: number): void {
    this.#bytes += bytes;
    if (this.#connectionsSeen.has(connection)) return;
    this.#connectionsSeen.add(connection);
    this.#connections += 1;
  }

  /** Counts other effects than slowing and holding: `lost` frames, `reset` connections and so on. */
  count(what: FlowCount, count: number): void {
    this.#counts.set(what, (this.#counts.get(what) ?? 0) + count);
  }

  /** The kernel refuses connections to a closed port, so the proxy can count only the port. */
  addClosedPort(port: object): void {
    this.#counts.set('closedPorts', this.#closedPorts.add(port).size);
  }

  view(): HitView {
    return {
      byClass: Object.fromEntries(this.#byClass),
      payload: this.#payload,
      bytes: this.#bytes,
      connections: this.#connections,
      counts: Object.fromEntries(this.#counts),
    };
  }
}
