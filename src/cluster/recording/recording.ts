import type { ClusterEvent } from '../../model/event.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import type { ClusterSpec } from '../../model/spec.ts';
import type { MessageClass } from '../../replication/messages/message-class.ts';
import type { MessageGist } from '../../replication/messages/message-notes.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { History } from '../../verify/history/operation.ts';
import type { FailoverDrop } from '../../model/dropped-rows.ts';
import type { NodeAnswer, NodeTraffic } from './traffic.ts';

/**
 * The recorded life of a cluster. All times in it, also those of events, snapshots and faults, are recording times: ms since
 * the first `up`. That clock continues after `reset` and after `down --keep`.
 */
export interface Recording {
  readonly spec: ClusterSpec;
  /** The version of replab that ran the cluster. */
  readonly version: string;
  /** The wall clock at 0 ms, in milliseconds since 1970. */
  readonly originMs: number;
  /** The time of the last record. */
  readonly endMs: number;
  readonly events: readonly ClusterEvent[];
  /** The oldest first. A snapshot is valid until the next one. */
  readonly snapshots: readonly Snapshot[];
  /** In the order in which they began. */
  readonly histories: readonly RecordedHistory[];
  /** The commits that failovers have dropped, because the old leader had them and the new one did not. */
  readonly drops?: readonly FailoverDrop[];
  /** The parts that are missing and the reasons, one sentence each. */
  readonly gaps: readonly string[];
  /** The sentences among `gaps` that are only about messages. */
  readonly messageGaps: readonly string[];
  /** The messages between nodes that were sent or under way in this time, in the order in which they were sent. */
  readMessages(fromMs: number, toMs: number): readonly RecordedMessage[];
  /** The times of the nodes' responses to clients. The recordings of earlier releases lack this. */
  readAnswers(): readonly NodeAnswer[];
  /** All messages with their contents, but without their outcomes and operations. */
  readTraffic(): NodeTraffic;
}

export interface RecordedHistory {
  /** The id of a load, or `manual`. Each reset begins another `manual`. */
  readonly name: string;
  /** The contents of its file, for checkers. */
  readonly text: string;
  /** The times of its operations count from `beganMs`. */
  readonly history: History;
  readonly beganMs: number;
}

/**
 * - `delivered`: it arrived, and no fault on its link touched it.
 * - `delayed`: it arrived, over a link that a fault made slow.
 * - `held`: a fault stopped its link. It arrived after the heal, or it still waited at the end of the recording.
 * - `lost`: it never arrived, and never will.
 * - `unknown`: the recording cannot tell, for example because the receiver died before it wrote its last records.
 */
export type MessageOutcome = 'delivered' | 'delayed' | 'held' | 'lost' | 'unknown';

export interface RecordedMessage {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly class: MessageClass;
  readonly sentMs: number;
  /** Null: no arrival is recorded. A duplicate is a message of its own with the same `sentMs`. */
  readonly arrivedMs: number | null;
  readonly outcome: MessageOutcome;
  /** The contents in a few words, such as `1@n1/5 to 1@n1/7`; may be empty. */
  readonly text: string;
  readonly gist?: MessageGist | undefined;
  /** The operations of clients that it carries, acknowledges or answers. */
  readonly operations: readonly OperationRef[];
}

/** `history` is an index into `Recording.histories`, and `operation` is the id of an operation there. */
export interface OperationRef {
  readonly history: number;
  readonly operation: number;
}
