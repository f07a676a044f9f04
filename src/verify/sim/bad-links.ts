import { TrafficShaper } from '../../faults/traffic-shaper.ts';
import type { SimConnection, FrameStatus, SimFrame } from './connection.ts';
import { flowOf, type Flows } from './flows.ts';
import type { Scheduler } from './scheduler.ts';

export interface BadLinkHooks {
  arrive(frame: SimFrame): void;
  tell(status: FrameStatus, frame: SimFrame): void;
}

/** Carries the frames of connections over slow, lossy or otherwise bad links, in virtual time. */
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
    const conduit = this.#flows.conduit(flowOf(connection));
    if (conduit === null && connection.passage === null) return this.#hooks.arrive(frame);
    connection.passage ??= this.#open(connection);
    const messageClass = message.class;
    // Only the bandwidth depends on sizes, and they take time to compute.
    const bytes = conduit?.gate.isOpen(messageClass) === false ? JSON.stringify(message).length : 0;
    const sent = {
      class: messageClass,
      bytes,
      isWholeMessage: true,
      isContinuation: false,
      isContinued: false,
    };
    connection.passage.enter(frame, sent, bytes, this.#clock.now);
    conduit?.serve();
    this.#advance(connection);
  }

  /** Called when the faults in force have changed. The new ones also apply to frames that are under way. */
  rejudge(connection: SimConnection): void {
    const { passage } = connection;
    if (passage === null) return;
    const { now } = this.#clock;
    if (this.#held(connection)) passage.freeze(now);
    else passage.thaw(now);
    const conduit = this.#flows.conduit(flowOf(connection));
    passage.reshape(conduit, now);
    conduit?.gate.forgetWaits();
    conduit?.serve();
    this.#advance(connection);
  }

  /** Called when the connection has ended. Returns the frames that were under way on it. */
  clear({ passage }: SimConnection): readonly SimFrame[] {
    return passage === null ? [] : passage.clear();
  }

  #open(connection: SimConnection): TrafficShaper<SimFrame> {
    const passing = (): boolean => !connection.dead && !this.#held(connection);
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
      this.#flows.conduit(flowOf(connection)),
    );
  }

  /** Delivers the frames that are due, and sets a timer for the next one. */
  #advance(connection: SimConnection): void {
    const { passage } = connection;
    if (passage === null || connection.dead || this.#held(connection)) return;
    for (;;) {
      const frame = passage.next(this.#clock.now, true);
      if (frame === null) break;
      this.#hooks.arrive(frame);
    }
    const due = passage.dueAt(true);
    if (due === null || due >= connection.wakeAt) return;
    connection.wakeAt = due;
    this.#clock.after(Math.max(0, due - this.#clock.now), () => {
      if (connection.wakeAt === due) connection.wakeAt = Infinity;
      this.#advance(connection);
    });
  }

  #held(connection: SimConnection): boolean {
    return this.#flows.of(flowOf(connection)).state === 'hold';
  }
}
