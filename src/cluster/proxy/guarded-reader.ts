/**
 * Runs the reader of one connection, the parser of its wire protocol (`wire/`), so that a bug in it cannot end the proxy.
 *
 * A reader (a `Conversation`) sends bytes by adding them to an outbox. If it throws, the bytes that it has added in
 * that call are removed again, and its host (`tap.ts`) is told. For example, if a reader that only listens throws in
 * the middle of a chunk, that chunk passes unchanged.
 */
import { assert } from '../../lib/assert.ts';
import type { Conversation } from '../../wire/conversation.ts';
import type { TapOutbox } from './tap-outbox.ts';

export type Side = 'fromClient' | 'fromServer';

interface ReaderHost {
  readonly outbox: TapOutbox;
  isCutOff(): boolean;
  onFailure(error: unknown): void;
}

export class GuardedReader {
  /** Null once the connection is no longer parsed. Bytes then pass unchanged. */
  conversation: Conversation | null = null;
  /** Only a reader that was asked for commits holds bytes back or adds its own. */
  mayHaveChangedBytes = false;

  // Copies of the conversation's state after its last call. Pipes and timers read these, so they run no code of a reader.
  /** The bytes of the client that the conversation holds back until the server has answered. */
  backlogBytes = 0;
  isBusy = false;
  isInBatch = false;

  readonly #host: ReaderHost;

  constructor(host: ReaderHost) {
    this.#host = host;
  }

  /** All code of the reader runs through here. Returns false if `work` has thrown. */
  run(work: () => unknown): boolean {
    const { toServer, toClient } = this.#host.outbox;
    const toServerBefore = toServer.length;
    const toClientBefore = toClient.length;
    try {
      work();
      this.backlogBytes = this.conversation?.backlogBytes ?? 0;
      this.isBusy = this.conversation?.isBusy === true;
      this.isInBatch = this.conversation?.isInBatch === true;
      return true;
    } catch (error) {
      toServer.splice(toServerBefore);
      toClient.splice(toClientBefore);
      this.#host.onFailure(error);
      return false;
    }
  }

  /** Gives a chunk to the reader, which adds the bytes to send to the outbox. */
  read(side: Side, chunk: Buffer): void {
    const { conversation } = this;
    const { toServer, toClient } = this.#host.outbox;
    const onward = side === 'fromClient' ? toServer : toClient;
    const backward = side === 'fromClient' ? toClient : toServer;
    if (conversation === null) return void onward.push(chunk);

    // Until the session is open, a conversation may keep the client's first bytes, even without a trap.
    let unsentStart: Uint8Array | undefined;
    const isRead = this.run(() => {
      unsentStart = conversation.unsentStart;
      const onwardBefore = onward.length;
      const backwardBefore = backward.length;
      conversation[side](chunk);
      if (this.mayHaveChangedBytes || unsentStart !== undefined) return;
      assert(
        backward.length === backwardBefore && equalsChunk(onward, onwardBefore, chunk),
        'without a trap or a check, each chunk passes at once and unchanged',
      );
    });
    if (isRead || this.#host.isCutOff()) return;

    // The reader has thrown, and the host has kept the connection. It goes on unparsed, with the bytes not yet sent.
    if (unsentStart !== undefined && unsentStart.length > 0) toServer.push(unsentStart);
    onward.push(chunk);
  }
}

/** Whether the pieces after the first `from` have exactly the bytes of `chunk`. Nearly always they are that very object. */
function equalsChunk(pieces: readonly Uint8Array[], from: number, chunk: Buffer): boolean {
  return (
    (pieces.length === from + 1 && pieces[from] === chunk) || chunk.equals(Buffer.concat(pieces.slice(from)))
  );
}
