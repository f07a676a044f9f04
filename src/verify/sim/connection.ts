import type { TrafficShaper } from '../../faults/traffic-shaper.ts';
import type { Lane } from '../../replication/messages/message-class.ts';
import type { DiskId, NodeId } from '../../replication/node-id.ts';
import type { Message } from '../../replication/protocol.ts';

/** The process that sends. Its messages count only for this disk and this boot. */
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
  readonly dial: number;
  /** The boot of the receiving process. Null until the proxy has connected to it, which it cannot do during a hold. */
  toBoot: number | null;
  /** True if no more frames of this connection arrive. The sender may not know this yet. */
  dead: boolean;
  /** The frames that a hold keeps, in order. */
  readonly held: SimFrame[];
  /** The frames that are under way on a bad link. Null if the link was never bad. */
  passage: TrafficShaper<SimFrame> | null;
  /** The next time at which the frames in `passage` are checked. */
  wakeAt: number;
  draining: boolean;
  lastArrival: number;
}
