import type { Conversation, ConversationHost, WireProtocol } from '../../wire/conversation.ts';
import { MysqlConversation } from '../../wire/mysql/conversation.ts';
import { PgConversation } from '../../wire/postgres/conversation.ts';
import { RespConversation } from '../../wire/resp/conversation.ts';
import { ScriptNames } from '../../wire/resp/script-names.ts';

export type StartConversation = (host: ConversationHost) => Conversation;

/** Most clusters see no script, and an import of `node:crypto` would slow the start of each. */
const scripts = new ScriptNames((script) => process.getBuiltinModule('node:crypto').hash('sha1', script));

const schemaClock = { changes: 0 };

/** The reader of each protocol. */
export const protocols: Readonly<Record<WireProtocol, StartConversation>> = {
  postgres: (host) => new PgConversation(host),
  resp: (host) => new RespConversation(host, scripts),
  mysql: (host) => new MysqlConversation(host, schemaClock),
};
