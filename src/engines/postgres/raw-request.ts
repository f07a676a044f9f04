import type pg from 'pg';
import { buildPgMessage } from '../../wire/postgres/messages.ts';

/** Sends messages of the extended protocol, and keeps the bytes of the replies. `pg` would spoil binary values. */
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

  /** Null if it is too long. */
  get answer(): Uint8Array | null {
    return this.#bytesLeft < 0 ? null : Buffer.concat(this.#chunks);
  }

  submit({ stream }: pg.Connection): void {
    const keep = (chunk: Buffer): void => {
      this.#bytesLeft -= chunk.length;
      // The parser of `pg` writes into the chunks that it gets.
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
