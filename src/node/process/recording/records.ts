import type { ActiveFault } from '../../../faults/fault.ts';
import type { Lane, MessageClass } from '../../../replication/messages/message-class.ts';
import type { MessageNote } from '../../../replication/messages/message-notes.ts';
import type { NodeId } from '../../../replication/node-id.ts';

/**
 * The records in the journal of a node. A message is identified by its sender and `sentUs`, which travels in its frame.
 * Records are lists, because there are millions of them.
 */
export type NodeJournalRecord =
  | readonly ['sent', sentUs: number, to: NodeId, MessageClass, Lane, shard: number, MessageNote]
  | readonly ['got', sentUs: number, from: NodeId, MessageClass, arrivedUs: number]
  /** The node has answered a client's request about a key. */
  | readonly ['answered', atUs: number, key: string, isRead: 0 | 1, refusal: string | null]
  /** The message has left the sender's queue: `dropped` from a full one, or `replaced` by a newer one of its class. */
  | readonly ['dropped' | 'replaced', sentUs: number]
  /** A connection has broken. It had the messages of the lane from `firstUs` to `lastUs`. */
  | readonly ['broken', atUs: number, to: NodeId, Lane, firstUs: number, lastUs: number];

/** The proxy has a journal of the faults on links, from each change on. */
export type FaultsRecord = readonly [atUs: number, faults: readonly ActiveFault[]];
/** The proxy has a journal of the messages that `link --loss` has dropped. */
export type LossRecord = readonly [from: NodeId, sentUs: number];

export const proxyJournals = { faults: 'faults', losses: 'losses' } as const;
