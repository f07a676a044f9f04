import type { NodeId } from '../node-id.ts';
import type { ReplicaStatus } from '../protocol.ts';

/** The facts that a node's program has printed about itself. Null: it has not said this. */
export interface Told {
  readonly role: string | null;
  /** The node that it follows. */
  readonly leader: NodeId | null;
  readonly epoch: number | null;
  readonly position: number | null;
}

/** The status of a node that runs the user's program. replab asks the program for none of it. */
export interface CustomStatus extends ReplicaStatus, Told {
  /** A hash of the values that the program has printed; null if it has printed none. */
  readonly digest: number | null;
  /** The node has acknowledged a write that it got after it had printed its values or its position. */
  readonly isOutdated: boolean;
  /** The number of messages that the node has sent to nodes and services, in all its processes. */
  readonly sent: number;
  readonly sentToServices: number;
  /** The time from sender to program of the last message of a node; 0 if none has come lately. */
  readonly hopMs: number;
  /** The latest mistake after which the program runs on, as a clause that begins with `it`. */
  readonly mistake: string | null;
}
