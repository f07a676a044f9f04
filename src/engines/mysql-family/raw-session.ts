/**
 * Speaks MySQL's protocol on a connection that has logged in, to repeat a program's read at the leader. It sends the very
 * bytes that the program has sent, and returns the bytes of the rows, because a client library would convert both.
 * A result is a column count, the column definitions, an EOF packet, the rows, and another EOF packet.
 */
import { MysqlPeer } from '../../wire/mysql/packets.ts';
import { mysqlCommands as commands, MysqlFields, mysqlReplies } from '../../wire/mysql/protocol.ts';
import type { MysqlRawRows } from '../../wire/mysql/reads/answer.ts';
import type { MysqlRepeat } from '../../wire/mysql/reads/repeatable.ts';
import { maxAnswerBytes } from '../../wire/reads/read.ts';
import { MysqlError, type MysqlConnection } from './connection.ts';

export interface MysqlRawResult extends MysqlRawRows {
  readonly definitions: readonly Uint8Array[];
}

export class MysqlRawSession {
  readonly #server: MysqlPeer;
  readonly #read: () => Promise<Uint8Array>;
  #chunk: Uint8Array = new Uint8Array(0);
  #at = 0;

  constructor(connection: MysqlConnection) {
    const { write, read } = connection.turnRaw();
    this.#server = new MysqlPeer(write);
    this.#read = read;
  }

  async query(sql: string): Promise<void> {
    await this.#ask(commands.query, Buffer.from(sql));
  }

  /** Sends the read. Null if it was only a prepare, or if the result is too long, which leaves the session unusable. */
  async repeat({ sql, way, binding }: MysqlRepeat): Promise<MysqlRawResult | null> {
    if (way === 'query') return this.#readResult(await this.#ask(commands.query, sql));

    // The reply to a prepare has the statement's id, two counts, and the definitions of its parameters and its columns.
    const fields = new MysqlFields(await this.#ask(commands.prepare, sql), 1);
    const id = fields.readBytes(4);
    const columnCount = fields.readInt(2);
    const parameterCount = fields.readInt(2);
    if (parameterCount > 0) await this.#readGroup();
    if (columnCount > 0) await this.#readGroup();
    if (way === 'prepare') return null;

    const onceWithoutCursor = Uint8Array.of(0, 1, 0, 0, 0);
    return this.#readResult(await this.#ask(commands.execute, id, onceWithoutCursor, binding));
  }

  #ask(command: number, ...parts: readonly Uint8Array[]): Promise<Uint8Array> {
    this.#server.nextNumber = 0;
    this.#server.send(Buffer.concat([Uint8Array.of(command), ...parts]));
    this.#server.outbox.flush();
    return this.#readMessage();
  }

  async #readResult(first: Uint8Array): Promise<MysqlRawResult | null> {
    const width = new MysqlFields(first).readLength();
    const definitions = width === 0 ? [] : await this.#readGroup();
    const rows = width === 0 || definitions === null ? [] : await this.#readGroup();
    return definitions && rows && { width, definitions, rows };
  }

  /** The messages before the next EOF packet; null if they are too long. */
  async #readGroup(): Promise<Uint8Array[] | null> {
    const messages: Uint8Array[] = [];
    for (let bytes = 0; bytes <= maxAnswerBytes; bytes += 4 + messages.at(-1)!.length) {
      const message = await this.#readMessage();
      if (message[0] === mysqlReplies.end && message.length < 9) return messages;
      messages.push(message);
    }
    return null;
  }

  async #readMessage(): Promise<Uint8Array> {
    const server = this.#server;
    for (;;) {
      if (this.#at === this.#chunk.length) {
        this.#chunk = await this.#read();
        this.#at = 0;
      }
      this.#at = server.readHeader(this.#chunk, this.#at, server);
      if (!server.hasHeader) continue;
      // The peer collects the payload, where a proxy would pass it on.
      server.passage = 'gathered';
      this.#at = server.readPayload(this.#chunk, this.#at, server);
      const message = server.takeMessage();
      if (message === null) continue;
      if (message[0] !== mysqlReplies.error) return message;
      // An error has its number at byte 1, and its text after the SQLSTATE.
      throw new MysqlError(
        new MysqlFields(message, 1).readInt(2),
        Buffer.from(message.subarray(9)).toString(),
      );
    }
  }
}
