import type { Conversation, ConversationHost, WireProtocol } from './conversation.ts';
import { RespConversation } from './resp/conversation.ts';
import { ScriptNames } from './resp/script-names.ts';

export type StartConversation = (host: ConversationHost) => Conversation;

const scripts = new ScriptNames();

/** The reader of each protocol. */
export const protocols: Readonly<Partial<Record<WireProtocol, StartConversation>>> = {
  resp: (host) => new RespConversation(host, scripts),
};
