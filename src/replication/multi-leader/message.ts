/**
 * The messages between the leaders of different regions. A leader regularly reports the changes that it has (`have`), and
 * adds a request for a stream (its `wish`). The other leader then sends the missing changes in numbered batches (`changes`),
 * or all its keys (`state`) if its log no longer has those changes.
 */
import type { ActorId } from '../causality/actor.ts';
import type { Message } from '../protocol.ts';
import type { Pair } from '../store/read-answer.ts';
import type { VersionVector } from '../causality/version-vector.ts';
import type { Change } from './data/change.ts';

/** Each leader sends it regularly to the nodes of all other regions, and after it has applied changes. */
export interface Have {
  readonly class: 'have';
  /** The sender as an origin of changes: its disk and its epoch. */
  readonly actor: ActorId;
  /** The sender's incarnation. It changes when the sender loses its memory, which ends all its streams. */
  readonly life: string;
  /** By the sender's monotonic clock, so that an overtaken message can be ignored. */
  readonly sentAt: number;
  readonly have: VersionVector;
  /** Null until the sender knows that the receiver leads. */
  readonly wish: StreamWish | null;
}

/** A receiver's request for a stream of changes. */
export interface StreamWish {
  /** A new id asks for all changes after `have` again. */
  readonly stream: string;
  /** The incarnation of the leader that is asked. */
  readonly life: string;
  /** Origins whose changes the sender is to forward, although the topology brings them another way. */
  readonly origins: readonly ActorId[];
  /** The state that is arriving, and the number of its parts that have arrived. */
  readonly state: { readonly id: string; readonly parts: number } | null;
}

/** The messages of a stream have consecutive numbers, so that the receiver notices a loss. */
export interface StreamSequence {
  readonly stream: string;
  /** Changes whenever the sender counts from 0 again, for example because it had forgotten the receiver. */
  readonly start: number;
  readonly seq: number;
}

export interface ChangeBatch {
  readonly class: 'changes';
  /**
   * The batch's position in its stream. Null outside a stream: for changes that circle with `loop-guard=off`, and for those
   * that a former leader resends after a failover.
   */
  readonly place: StreamSequence | null;
  readonly changes: readonly Change[];
}

/** Names the number of the next message, so that the loss of the last one is noticed too. */
export interface StreamProbe {
  readonly class: 'probe';
  readonly place: StreamSequence;
}

/** A part of all keys of the sender, as they were at `have`. */
export interface StatePart {
  readonly class: 'state';
  readonly place: StreamSequence;
  readonly id: string;
  readonly part: number;
  readonly parts: number;
  readonly have: VersionVector;
  readonly stamp: number;
  readonly rows: readonly Pair[];
}

/** With `detection=sync`: asks whether a write of `keys` that has seen `have` would conflict. */
export interface Prepare {
  readonly class: 'prepare';
  readonly id: string;
  readonly actor: ActorId;
  readonly keys: readonly string[];
  readonly have: VersionVector;
}

export interface Prepared {
  readonly class: 'prepared';
  readonly id: string;
  readonly agrees: boolean;
}

export type MultiLeaderMessage = Have | ChangeBatch | StreamProbe | StatePart | Prepare | Prepared;

const classes: Readonly<Record<MultiLeaderMessage['class'], true>> = {
  have: true,
  changes: true,
  probe: true,
  state: true,
  prepare: true,
  prepared: true,
};

/** False for the messages of single-leader replication within a region. */
export function isForLeader(message: Message): message is MultiLeaderMessage {
  return Object.hasOwn(classes, message.class);
}
