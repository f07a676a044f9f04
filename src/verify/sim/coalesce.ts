import { messageClasses } from '../../replication/messages/message-class.ts';
import type { Message } from '../../replication/protocol.ts';

/**
 * Finds the queued message that `message` makes obsolete: its index, or -1. `waiting` has the messages of one lane
 * between two nodes, the oldest first. The queues of real nodes have the same rule at both ends of a link.
 *
 * Of some message classes only the latest message matters (`keep: 'latest'`), and of the others each one. So an ack
 * replaces the ack in [ack, heartbeat]. It replaces nothing in [ack, subscribe]: each subscribe matters, and must keep
 * its place after the older ack.
 */
export function replacedBy(message: Message, waiting: readonly Message[]): number {
  if (messageClasses[message.class].keep === 'each') return -1;
  for (let i = waiting.length - 1; i >= 0; i -= 1) {
    const { class: queuedClass } = waiting[i]!;
    if (queuedClass === message.class) return i;
    if (messageClasses[queuedClass].keep === 'each') return -1;
  }
  return -1;
}
