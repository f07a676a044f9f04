import type { ReplyScanner } from './reply-scanner.ts';

/** Counts the Pub/Sub subscriptions of a Redis connection, so that the proxy can tell published messages from replies. */
export class RespSubscriptions {
  readonly #counts = { channels: 0, patterns: 0, shards: 0 };
  #isResp2 = false;

  /** In RESP2, a connection with a subscription cannot write, and its messages look like replies. */
  get isListeningOnly(): boolean {
    const { channels, patterns, shards } = this.#counts;
    return this.#isResp2 && channels + patterns + shards > 0;
  }

  isMessage({ head, firstItem }: ReplyScanner): boolean {
    return head.startsWith('>') || (this.isListeningOnly && /^[ps]?message$/.test(firstItem));
  }

  /**
   * Takes a confirmation, such as the array `psubscribe`, `news.*`, 2, whose last item counts the connection's subscriptions.
   * Returns how many of that sort it has: channels, patterns or shard channels.
   */
  confirm({ head, firstItem, tail }: ReplyScanner): number {
    const counts = this.#counts;
    const total = Number(tail.slice(1));
    // RESP3 sends a push (>) where RESP2 sends an array (*).
    this.#isResp2 = head.startsWith('*');
    if (/^s(?:un)?subscribe$/.test(firstItem)) return (counts.shards = total);
    // The server counts channels and patterns together.
    if (firstItem.startsWith('p')) return (counts.patterns = total - counts.channels);
    return (counts.channels = total - counts.patterns);
  }
}
