import { messageClasses } from '../../replication/messages/message-class.ts';
import type { Message } from '../../replication/protocol.ts';

/**
 * Finds the message that `message` replaces in a queue: its index, or -1 if there is none. `waiting` has the messages
 * of one lane between two nodes, the oldest first. The queues of real nodes have the same rule at both ends of a link.
 */
export function replacedBy(message: Message, waiting: readonly Message[]): number {
  if (messageClasses[message.class].keep === 'each') return -1;
  for (let i = waiting.length - 1; i >= 0; i -= 1) {
    const { class: one } = waiting[i]!;
    if (one === message.class) return i;
    if (messageClasses[one].keep === 'each') return -1;
  }
  return -1;
}
