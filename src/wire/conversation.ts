import type { Commit } from '../model/commit.ts';
import type { TraceStep } from '../model/trace.ts';
import type { ReadWatch } from './reads/read.ts';

/** The protocols in which the proxy can find commits. */
export type WireProtocol = 'postgres' | 'resp' | 'mysql';

/**
 * Follows one connection between a client and a server from its first byte, and finds its commits. It gets all bytes of both
 * sides, split in any way, and passes them on through its host. Its memory is bounded. No traffic makes it throw:
 * it throws only if replab has a bug, as when one of the invariants in README.md fails.
 */
export interface Conversation {
  fromClient(bytes: Uint8Array): void;
  fromServer(bytes: Uint8Array): void;
  /** The server has closed its side. The client gets what it would have got directly, such as a last error. */
  serverEnded(): void;
  /** The bytes of the client that wait for an answer of the server. The host stops reading while they are many. */
  readonly backlogBytes: number;
  /** It has more to send to the server, so the client's FIN has to wait. */
  readonly isBusy: boolean;
  /** The client has begun commands that libraries send without a wait, as from MULTI to EXEC. */
  readonly isInBatch?: boolean;
  /**
   * Present until the client has opened its session. So long, the conversation may gather bytes and answer them itself, even
   * without `wantsCommits`. These are the bytes that it has gathered.
   */
  readonly unsentStart?: Uint8Array | undefined;
}

/** A host never calls its conversation from inside one of these functions. */
export interface ConversationHost {
  toServer(bytes: Uint8Array): void;
  toClient(bytes: Uint8Array): void;
  /**
   * A trap or a check is on. This can change at any time. While it is false, a conversation finishes the commit that it is
   * working on, and then passes all bytes at once and unchanged, unless it has changed the form of the server's replies.
   */
  readonly wantsCommits: boolean;
  /** Present while the check for stale reads is on. `wantsCommits` is true then. */
  readonly reads?: ReadWatch | undefined;
  /** Present during a trace; `wantsCommits` is true then. It takes the steps `sent`, `schema` and `rollback`. */
  readonly trace?: ((step: TraceStep) => void) | undefined;
  /**
   * Call this just before the request that commits goes to the server, when the client has the answers to all earlier
   * commits. Send nothing behind that request until it is settled. Null: a trap takes the request, and the conversation is over.
   */
  beginCommit(commit: Commit): PendingCommit | null;
  /** Whether `beginCommit` would now give this commit to a trap. */
  wouldLoseRequest(commit: Commit): boolean;
  /**
   * Takes the place of `beginCommit` for a commit that `isBlocking`. Call it before the request passes, and before a reply
   * passes that shows a write, also if the request is older than the trap. False: a trap takes it, and the conversation is over.
   * A commit that only its reply has shown takes the same way.
   */
  passBlocking(commit: Commit, part: 'request' | 'reply'): boolean;
  /** A commit may pass unseen. `reason` is a clause without data of the user, such as `a client speaks TLS`. */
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
   * Call this before the client gets the answer, with `Commit.transaction` if only the answer tells it. False: a trap takes
   * the answer, and the conversation is over.
   */
  succeed(transaction?: string): boolean;
  /** The server has refused the commit, or says that it has written nothing. */
  fail(): void;
}
