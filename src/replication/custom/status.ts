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
  /** The printed values or position may be stale: the node has since received and acknowledged a write. */
  readonly isOutdated: boolean;
  /**
   * The number of messages that the node has sent to nodes and to services (stores such as lin-kv), across restarts.
   */
  readonly sent: number;
  readonly sentToServices: number;
  /** How long the last message from a node took to reach this program; 0 if none has come lately. */
  readonly hopMs: number;
  /** The program's latest violation of the protocol that did not end it, as a clause that begins with `it`. */
  readonly mistake: string | null;
}
