import type { TraceStep } from '../../../src/model/trace.ts';
import { MysqlConversation } from '../../../src/wire/mysql/conversation.ts';
import type { ReadWatch } from '../../../src/wire/reads/read.ts';
import { NotingHost } from '../noting-host.ts';

/** A number is one byte. */
export const bytes = (...parts: (string | number | Uint8Array)[]) =>
  Buffer.concat(parts.map((part) => (typeof part === 'number' ? Buffer.of(part) : Buffer.from(part))));
export const int = (n: number) => Buffer.of(n, n >> 8, n >> 16, n >> 24);

/** A long payload takes several packets. */
export function packet(number: number, payload: Buffer): Buffer {
  const length = Math.min(payload.length, 0xff_ffff);
  const first = bytes(int(length | (number << 24)), payload.subarray(0, length));
  return length < 0xff_ffff ? first : bytes(first, packet(number + 1, payload.subarray(length)));
}

/** The complete packets of a stream, with their headers. */
export function listPackets(stream: Buffer): Buffer[] {
  const packets: Buffer[] = [];
  for (let at = 0, end; at + 4 <= stream.length; at = end) {
    end = at + 4 + stream.readUIntLE(at, 3);
    if (end > stream.length) break;
    packets.push(stream.subarray(at, end));
  }
  return packets;
}

export const flags = {
  /** Database, local files, protocol 4.1, transactions, a secure login, several statements and results, and plugins. */
  usual: 0x000f_a288,
  foundRows: 1 << 1,
  compress: 1 << 5,
  tls: 1 << 11,
  sessionTrack: 1 << 23,
  deprecateEof: 1 << 24,
  queryAttributes: 1 << 27,
};

/** For a user without a password. `maria` has the further flags of MariaDB. */
export const login = (asked: number, plugin = 'mysql_native_password', maria = 0) =>
  packet(
    1,
    bytes(int(asked), int(2 ** 30), 45, Buffer.alloc(19), int(maria), 'wire\0', 0, 'wire\0', plugin, 0),
  );

export class Talk extends NotingHost {
  readonly conversation = new MysqlConversation(this, { changes: 0 });
  reads: ReadWatch | undefined;
  trace: ((step: TraceStep) => void) | undefined;
}
