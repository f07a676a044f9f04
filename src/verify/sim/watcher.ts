import type { NodeId } from '../../replication/node-id.ts';
import type { Message, ReplicaStatus } from '../../replication/protocol.ts';
import type { FrameStatus, Sender } from './connection.ts';
import type { SimNode } from './node.ts';
import type { Turn } from './turn.ts';

/** Judges, counts or reports the events of a world. All watchers are called in the order of events. */
export interface Watcher<S extends ReplicaStatus = ReplicaStatus> {
  /** Called after the commit of each turn, before any of its effects has left the node. */
  turned?(turn: Turn<S>): void;
  started?(node: SimNode<S>): void;
  downed?(node: SimNode<S>): void;
  /** The node has another disk: an empty one, an older copy, or the old one after a power failure. */
  wiped?(node: SimNode<S>): void;
  /** A replica had this node killed. */
  shutDown?(node: SimNode<S>): void;
  added?(node: SimNode<S>): void;
  /** The node and its disk are gone for good. */
  removed?(node: SimNode<S>): void;
  /** The faults in force have changed. */
  faulted?(): void;
  /** A message was delivered, held, lost or disturbed. */
  told?(status: FrameStatus, from: Sender, to: NodeId, message: Message): void;
  /** An action on the world, in words: `kill n1`, `isolate n3`. */
  noted?(what: string): void;
}
