/**
 * The contract between the proxy and the reader of a client protocol.
 *
 * A *conversation* follows one connection, and finds its commits, so that a *trap* (a fault aimed at one commit) can drop
 * the request or the reply. It does no I/O: its *host*, the proxy, feeds it bytes and sends its output. For Redis:
 *
 *     fromClient('SET x 1')   calls   host.beginCommit(…), then host.toServer('SET x 1')
 *     fromServer('+OK')       calls   pending.succeed(), then host.toClient('+OK')
 */
import type { Commit } from '../model/commit.ts';
import type { TraceStep } from '../model/trace.ts';
import type { ReadWatch } from './reads/read.ts';

/** The protocols in which the proxy can find commits. */
export type WireProtocol = 'postgres' | 'resp' | 'mysql';

/**
 * Gets all bytes of both sides from the first byte on, split in any way. Its memory is bounded. No traffic makes it throw:
 * an exception, such as a failed `assert`, is a bug in replab.
 */
export interface Conversation {
  fromClient(bytes: Uint8Array): void;
  fromServer(bytes: Uint8Array): void;
  /** The server has closed its side. The client gets what it would have got directly, such as a last error. */
  serverEnded(): void;
  /** The bytes of the client that wait for a reply of the server. The host stops reading while they are many. */
  readonly backlogBytes: number;
  /** It has more to send to the server, so the client's FIN has to wait. */
  readonly isBusy: boolean;
  /** The client is inside a batch that libraries send without waiting for replies, such as MULTI … EXEC. */
  readonly isInBatch?: boolean;
  /**
   * The bytes of the client's handshake that the conversation has buffered; absent once the session is open. During the
   * handshake, a conversation may buffer bytes and reply to them itself, even without `wantsCommits`.
   */
  readonly unsentStart?: Uint8Array | undefined;
}

/** A host never calls its conversation from inside one of these functions. */
export interface ConversationHost {
  toServer(bytes: Uint8Array): void;
  toClient(bytes: Uint8Array): void;
  /**
   * A trap or a check is on. This can change at any time. While it is false, a conversation finishes the commit that it is
   * working on, and then passes all bytes at once and unchanged. The exception is a conversation that has made the
   * server reply in another format, as for MySQL's GTIDs: it must go on converting the replies.
   */
  readonly wantsCommits: boolean;
  /** Present while the check for stale reads is on. `wantsCommits` is true then. */
  readonly reads?: ReadWatch | undefined;
  /**
   * Present while `sweep` records a trace of all statements; `wantsCommits` is true then. It takes the steps `sent`,
   * `schema` and `rollback`.
   */
  readonly trace?: ((step: TraceStep) => void) | undefined;
  /**
   * Call this just before the request that commits goes to the server, when the client has the replies to all earlier
   * commits. Send nothing behind that request until it is settled. Null: a trap takes the request, and the conversation is over.
   */
  beginCommit(commit: Commit): PendingCommit | null;
  /** Whether `beginCommit` would now give this commit to a trap. */
  wouldLoseRequest(commit: Commit): boolean;
  /**
   * Replaces `beginCommit` for a commit that `isBlocking`, such as BLPOP, and for one that only its reply reveals. Call it
   * before the request passes. Call it also before a reply that shows a write, even if the request is older than the trap.
   * False: a trap takes that part, and the conversation is over.
   */
  passBlocking(commit: Commit, part: 'request' | 'reply'): boolean;
  /** Reports that a commit may pass unseen. `reason` is a clause without data of the user, such as `a client speaks TLS`. */
  noteUnread(reason: string): void;
  /**
   * The conversation has passed on all that it held, and the host passes all further bytes itself. The reason is as for
   * `noteUnread`; null if no commit of the connection counts, as with replab's own connections.
   */
  stepAside(reason: string | null): void;
}

/** If the connection ends first, the host settles the commit itself. */
export interface PendingCommit {
  /**
   * Call this before the client gets the reply. Pass the transaction's id if only the reply tells it. False: a trap takes
   * the reply, and the conversation is over.
   */
  succeed(transaction?: string): boolean;
  /** The server has refused the commit, or says that it has written nothing. */
  fail(): void;
}
