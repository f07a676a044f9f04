/**
 * Carries frames over a simulated link that a `link` fault delays, throttles or makes lossy. For example, under
 * `link n1:n2 --delay 50ms` a frame of n1 reaches n2 50 virtual ms later.
 *
 * The `TrafficShaper` of the real proxy decides what happens to each frame. This file gives each connection one, and
 * wakes it up in virtual time. A frame is one message on one connection.
 */
import { TrafficShaper } from '../../faults/traffic-shaper.ts';
import type { SimConnection, FrameStatus, SimFrame } from './connection.ts';
import { flowOf, type Flows } from './flows.ts';
import type { Scheduler } from './scheduler.ts';

export interface BadLinkHooks {
  arrive(frame: SimFrame): void;
  /** Reports that a frame was lost, delayed, duplicated or reordered. */
  tell(status: FrameStatus, frame: SimFrame): void;
}

export class BadLinks {
  readonly #flows: Flows;
  readonly #clock: Scheduler;
  readonly #hooks: BadLinkHooks;

  constructor(flows: Flows, clock: Scheduler, hooks: BadLinkHooks) {
    this.#flows = flows;
    this.#clock = clock;
    this.#hooks = hooks;
  }

  /**
   * A frame arrives at once over a good link. Over a bad one, the shape of the link decides when and whether it
   * arrives.
   */
  pass(frame: SimFrame): void {
    const { connection, message } = frame;
    const shaping = this.#flows.shaping(flowOf(connection));
    if (shaping === null && connection.shaper === null) return this.#hooks.arrive(frame);
    connection.shaper ??= this.#createShaper(connection);

    const messageClass = message.class;
    // Only the bandwidth depends on sizes, and they take time to compute.
    const bytes = shaping?.gate.isOpen(messageClass) === false ? JSON.stringify(message).length : 0;
    const sent = {
      class: messageClass,
      bytes,
      isWholeMessage: true,
      isContinuation: false,
      isContinued: false,
    };
    connection.shaper.enter(frame, sent, bytes, this.#clock.now);
    shaping?.serve();
    this.#advance(connection);
  }

  /** Called when the faults in force have changed. The new ones also apply to frames that are under way. */
  faultsChanged(connection: SimConnection): void {
    const { shaper } = connection;
    if (shaper === null) return;
    const { now } = this.#clock;
    if (this.#isHeld(connection)) shaper.freeze(now);
    else shaper.thaw(now);
    const shaping = this.#flows.shaping(flowOf(connection));
    shaper.reshape(shaping, now);
    shaping?.gate.forgetWaits();
    shaping?.serve();
    this.#advance(connection);
  }

  /** Called when the connection has ended. Returns the frames that were under way on it. */
  clear({ shaper }: SimConnection): readonly SimFrame[] {
    return shaper === null ? [] : shaper.clear();
  }

  #createShaper(connection: SimConnection): TrafficShaper<SimFrame> {
    const passing = (): boolean => !connection.dead && !this.#isHeld(connection);
    return new TrafficShaper(
      {
        get passing() {
          return passing();
        },
        onOutcome: (frame, _, { lostBy, strays }) => {
          this.#hooks.tell(lostBy === null ? 'delayed' : 'lost', frame);
          for (const { why } of strays)
            this.#hooks.tell(why === 'duplicate' ? 'duplicated' : 'reordered', frame);
        },
        onPaid: () => this.#advance(connection),
      },
      this.#flows.shaping(flowOf(connection)),
    );
  }

  /** Delivers the frames that are due, and sets a timer for the next one. */
  #advance(connection: SimConnection): void {
    const { shaper } = connection;
    if (shaper === null || connection.dead || this.#isHeld(connection)) return;
    for (;;) {
      const frame = shaper.next(this.#clock.now, true);
      if (frame === null) break;
      this.#hooks.arrive(frame);
    }

    const due = shaper.dueAt(true);
    if (due === null || due >= connection.wakeAt) return;
    connection.wakeAt = due;
    this.#clock.after(Math.max(0, due - this.#clock.now), () => {
      if (connection.wakeAt === due) connection.wakeAt = Infinity;
      this.#advance(connection);
    });
  }

  /** A fault such as a partition holds frames until it is healed. */
  #isHeld(connection: SimConnection): boolean {
    return this.#flows.judge(flowOf(connection)).state === 'hold';
  }
}
