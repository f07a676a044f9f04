import type pg from 'pg';
import { buildPgMessage } from '../../wire/postgres/messages.ts';

/**
 * A request for the library `pg` that sends ready-made messages of the extended protocol, and then a Sync. It copies
 * the replies from the socket, because `pg` would spoil binary values. So it ignores the replies that `pg` has parsed.
 */
export class PgRawRequest implements pg.Submittable {
  readonly results = [];
  readonly ended = Promise.withResolvers<Error | null>();
  readonly #messages: Uint8Array;
  readonly #chunks: Buffer[] = [];
  #bytesLeft: number;

  constructor(messages: Uint8Array, maxBytes: number) {
    this.#messages = messages;
    this.#bytesLeft = maxBytes;
  }

  /** The bytes of all replies; null if they exceed `maxBytes`. */
  get answer(): Uint8Array | null {
    return this.#bytesLeft < 0 ? null : Buffer.concat(this.#chunks);
  }

  submit({ stream }: pg.Connection): void {
    const keep = (chunk: Buffer): void => {
      this.#bytesLeft -= chunk.length;
      // Keep a copy, because the parser of `pg` writes into the chunks that it gets.
      if (this.#bytesLeft >= 0) this.#chunks.push(Buffer.from(chunk));
    };
    stream.prependListener('data', keep);
    void this.ended.promise.then(() => stream.off('data', keep));
    stream.write(Buffer.concat([this.#messages, buildPgMessage('S')]));
  }

  handleError(error: Error): void {
    this.ended.resolve(error);
  }

  handleReadyForQuery(): void {
    this.ended.resolve(null);
  }

  handleRowDescription(): void {}
  handleDataRow(): void {}
  handleCopyData(): void {}
  handleCopyInResponse(): void {}
  handlePortalSuspended(): void {}
  handleCommandComplete(): void {}
  handleEmptyQuery(): void {}
}
