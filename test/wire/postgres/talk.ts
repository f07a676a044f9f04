import { PgConversation } from '../../../src/wire/postgres/conversation.ts';
import { buildPgMessage as message } from '../../../src/wire/postgres/messages.ts';
import { NotingHost } from '../noting-host.ts';

export { message };
export const join = (...parts: Uint8Array[]) => Buffer.concat(parts);
export const int = (n: number) => Buffer.of(n >> 24, n >> 16, n >> 8, n);
export const query = (sql: string | Uint8Array) => message('Q', Buffer.from(sql), 1);
export const parse = (sql: string, name = '') => message('P', name, sql, 2);
export const bind = (name = '', portal = '') => message('B', portal, name, 6);
export const execute = (portal = '', rows = 0) => message('E', portal, int(rows));
export const sync = message('S');
export const flush = message('H');
/** Statements in the extended protocol, without a Sync. */
export const unsynced = (...texts: string[]) =>
  join(...texts.flatMap((sql) => [parse(sql), bind(), message('D', 'P'), execute()]));
export const batch = (...texts: string[]) => join(unsynced(...texts), sync);
export const startup = (more: string[] = [], minor = 0) =>
  message('-', int(0x30000 + minor), 'user', 'lab', 'database', 'postgres', ...more, 1).subarray(1);

/** The complete messages of a stream, each as its type and its body. */
export function listMessages(bytes: Buffer): string[] {
  const messages: string[] = [];
  for (let at = 0, end; at + 5 <= bytes.length; at = end) {
    end = at + 1 + bytes.readInt32BE(at + 1);
    if (end > bytes.length) break;
    messages.push(String.fromCharCode(bytes[at]!) + bytes.toString('latin1', at + 5, end));
  }
  return messages;
}

export class Talk extends NotingHost {
  readonly conversation = new PgConversation(this);
}
