/**
 * The simulated TCP connections between nodes. Each carries frames (one message each) in one direction, for one lane. A
 * fault such as a partition "holds" a connection: its frames wait, and arrive after the heal.
 */
import type { TrafficShaper } from '../../faults/traffic-shaper.ts';
import type { Lane } from '../../replication/messages/message-class.ts';
import type { DiskId, NodeId } from '../../replication/node-id.ts';
import type { Message } from '../../replication/protocol.ts';

/** The process that sends, identified by its disk and by the number of starts on that disk (`boot`). */
export interface Sender {
  readonly node: NodeId;
  readonly disk: DiskId;
  readonly boot: number;
}

/** `delayed`, `duplicated` and `reordered` are reported while the frame is still under way on a bad link. */
export type FrameStatus = 'delivered' | 'held' | 'lost' | 'outdated' | 'delayed' | 'duplicated' | 'reordered';

export interface SimFrame {
  readonly message: Message;
  readonly connection: SimConnection;
}

/** One connection. Frames in flight and held frames end with it. */
export interface SimConnection {
  readonly sender: Sender;
  readonly to: NodeId;
  readonly lane: Lane;
  /** Counts the connections that the sending process has opened for this lane. */
  readonly dial: number;
  /** The boot of the receiving process. Null until the proxy has connected to it, which it cannot do during a hold. */
  toBoot: number | null;
  /** True if no more frames of this connection arrive. The sender may not know this yet. */
  dead: boolean;
  /** The frames that a hold keeps, in order. */
  readonly held: SimFrame[];
  /** The frames that are under way on a bad link. Null if the link was never bad. */
  shaper: TrafficShaper<SimFrame> | null;
  /** The next time at which the frames in `shaper` are checked. */
  wakeAt: number;
  /** True while the release of the held frames is scheduled. */
  draining: boolean;
  /** The arrival time of the newest frame. No later frame may arrive before it. */
  lastArrival: number;
}
