import type { Conversation, ConversationHost, WireProtocol } from './conversation.ts';
import { PgConversation } from './postgres/conversation.ts';
import { RespConversation } from './resp/conversation.ts';
import { ScriptNames } from './resp/script-names.ts';

export type StartConversation = (host: ConversationHost) => Conversation;

const scripts = new ScriptNames();

/** The reader of each protocol. */
export const protocols: Readonly<Record<WireProtocol, StartConversation>> = {
  postgres: (host) => new PgConversation(host),
  resp: (host) => new RespConversation(host, scripts),
};
