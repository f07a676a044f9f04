import { hash } from 'node:crypto';
import type { Conversation, ConversationHost, WireProtocol } from '../../wire/conversation.ts';
import { PgConversation } from '../../wire/postgres/conversation.ts';
import { RespConversation } from '../../wire/resp/conversation.ts';
import { ScriptNames } from '../../wire/resp/script-names.ts';

export type StartConversation = (host: ConversationHost) => Conversation;

const scripts = new ScriptNames((script) => hash('sha1', script));

/** The reader of each protocol. */
export const protocols: Readonly<Record<WireProtocol, StartConversation>> = {
  postgres: (host) => new PgConversation(host),
  resp: (host) => new RespConversation(host, scripts),
};
