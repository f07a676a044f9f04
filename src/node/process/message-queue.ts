import { messageClasses } from '../../replication/messages/message-class.ts';
import type { Message } from '../../replication/protocol.ts';

export interface Queued {
  readonly message: Message;
  readonly shard: number;
  readonly bytes: number;
}

/**
 * The queued messages of one connection between two nodes, oldest first. Sender and receiver both use it.
 *
 * Of some classes, such as heartbeats and acks, only the `latest` message matters, so a new one removes the previous one of
 * its class and shard. While a fault holds a link, its queue thus has one heartbeat, not a thousand. The new message goes
 * to the end, so none overtakes another. Nothing is removed across a message of that shard whose class keeps `each` one: in
 * the queue `ack, subscribe, ack`, the two acks belong to different subscriptions.
 */
export class MessageQueue<T extends Queued> {
  /** `shift` clears an item instead of moving the others, so that the memory of a sent message is freed at once. */
  #items: (T | undefined)[] = [];
  #head = 0;
  #bytes = 0;

  get size(): number {
    return this.#items.length - this.#head;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Returns the item that the new one replaces. */
  push(item: T): T | undefined {
    const isLatest = messageClasses[item.message.class].keep === 'latest';
    const replaced = isLatest ? this.#removePrevious(item.message.class, item.shard) : undefined;
    this.#items.push(item);
    this.#bytes += item.bytes;
    return replaced;
  }

  peek(): T | undefined {
    return this.#items[this.#head];
  }

  shift(): T | undefined {
    const item = this.#items[this.#head];
    if (item === undefined) return undefined;
    this.#items[this.#head] = undefined;
    this.#head += 1;
    this.#bytes -= item.bytes;
    if (this.#head > 64 && this.#head * 2 > this.#items.length) {
      this.#items = this.#items.slice(this.#head);
      this.#head = 0;
    }
    return item;
  }

  #removePrevious(messageClass: Message['class'], shard: number): T | undefined {
    for (let i = this.#items.length - 1; i >= this.#head; i -= 1) {
      const item = this.#items[i]!;
      if (item.shard !== shard) continue;
      if (item.message.class === messageClass) {
        this.#items.splice(i, 1);
        this.#bytes -= item.bytes;
        return item;
      }
      if (messageClasses[item.message.class].keep === 'each') break;
    }
    return undefined;
  }
}
