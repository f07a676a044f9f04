import type { ActorId } from '../causality/actor.ts';
import type { Message } from '../protocol.ts';
import type { Pair } from '../store/read-answer.ts';
import type { VersionVector } from '../causality/version-vector.ts';
import type { Change } from './data/change.ts';

/** M2. Each leader sends it regularly to the nodes of all other regions, and after it has applied changes. */
export interface Have {
  readonly class: 'have';
  readonly actor: ActorId;
  /** Changes when the sender loses its memory. */
  readonly life: string;
  /** By the sender's monotonic clock, so that an overtaken message can be ignored. */
  readonly sentAt: number;
  readonly have: VersionVector;
  /** Null until the sender knows that the receiver leads. */
  readonly wish: StreamWish | null;
}

export interface StreamWish {
  /** A new id asks for all changes after `have` again. */
  readonly stream: string;
  /** The incarnation of the leader that is asked. */
  readonly life: string;
  /** Origins whose changes are wanted, although the topology brings them another way. */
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
  /** Null for changes that loop, and for those that a follower has salvaged. */
  readonly place: StreamSequence | null;
  readonly changes: readonly Change[];
}

/** Names the number of the next message, so that the loss of the last one is noticed too. */
export interface StreamProbe {
  readonly class: 'probe';
  readonly place: StreamSequence;
}

/** M12: a part of all keys of the sender, as they were at `have`. */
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

/** M9: asks whether a write that has seen `have` would conflict. */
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
