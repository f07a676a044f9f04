import type { Conversation, ConversationHost, WireProtocol } from './conversation.ts';

export type StartConversation = (host: ConversationHost) => Conversation;

/** The reader of each protocol. */
export const protocols: Readonly<Partial<Record<WireProtocol, StartConversation>>> = {};
