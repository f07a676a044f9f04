/**
 * What a simulated node needs from its world, and what it reports. A node works in turns: each runs its replica on one
 * batch of inputs, in one transaction, and yields effects such as messages and replies.
 */
import type { Rng } from '../../lib/rng.ts';
import type { Accepted } from '../../replication/requests/accepted.ts';
import type { DiskId, NodeId } from '../../replication/node-id.ts';
import type { Effect, Input, Replica, ReplicaStatus } from '../../replication/protocol.ts';
import type { Outcome, RequestId } from '../../replication/requests/request.ts';
import type { MemoryStore } from './memory-store.ts';
import type { Sender } from './connection.ts';
import type { SimNode } from './node.ts';
import type { Range } from './scheduler.ts';

export interface NodeOptions {
  /** The time from the arrival of an input to the turn that takes it. */
  readonly dispatchMs: Range;
  /** The time from the commit to the effects. If the process dies in between, no effect leaves the node. */
  readonly commitMs: Range;
  /** The highest number of inputs in one turn, drawn for each turn. */
  readonly batch: Range;
}

export interface NodeHooks<S extends ReplicaStatus = ReplicaStatus> {
  /** Creates an empty disk at its first boot. */
  disk(disk: DiskId): MemoryStore;
  /** The requests and commands that the mode supports. */
  readonly accepted: Accepted;
  replica(node: NodeId, store: MemoryStore, rng: Rng): Replica<S>;
  send(sender: Sender, effect: Extract<Effect, { type: 'send' }>): void;
  reply(node: NodeId, id: RequestId, outcome: Outcome): void;
  shutDown(order: Extract<Effect, { type: 'shut-down' }>): void;
  /** Called after the commit, before any effect has left the node. */
  turned(turn: Turn<S>): void;
}

/** A turn, as watchers see it. `failed`: the turn failed, and these are the effects of the recovery. */
export interface Turn<S extends ReplicaStatus = ReplicaStatus> {
  readonly node: SimNode<S>;
  readonly inputs: readonly Input[];
  readonly effects: readonly Effect[];
  /** The status of the replica. Null before the first start, and while the recovery fails. */
  readonly before: S | null;
  readonly after: S | null;
  readonly failed: boolean;
  /** The number of inputs that had arrived when a long pause ended, and that no turn has taken yet. */
  readonly leftOfPause: number;
}
