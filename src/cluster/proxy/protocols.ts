import type { Conversation, ConversationHost, WireProtocol } from '../../wire/conversation.ts';
import { MysqlConversation } from '../../wire/mysql/conversation.ts';
import { PgConversation } from '../../wire/postgres/conversation.ts';
import { RespConversation } from '../../wire/resp/conversation.ts';
import { ScriptNames } from '../../wire/resp/script-names.ts';

export type StartConversation = (host: ConversationHost) => Conversation;

/** The Redis scripts that any client has sent. `node:crypto` loads only for the first one, because most clusters see none. */
const scripts = new ScriptNames((script) => process.getBuiltinModule('node:crypto').hash('sha1', script));

/** Counts the changes of the schema on all MySQL connections, so that each knows when to read its catalog again. */
const schemaClock = { changes: 0 };

/** For each wire protocol, starts the parser (the conversation) that finds the commits on one client's connection. */
export const protocols: Readonly<Record<WireProtocol, StartConversation>> = {
  postgres: (host) => new PgConversation(host),
  resp: (host) => new RespConversation(host, scripts),
  mysql: (host) => new MysqlConversation(host, schemaClock),
};
