import type { ReplyScanner } from './reply-scanner.ts';

/** Follows the subscriptions of a connection, to tell messages from replies. */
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

  /** Takes the server's confirmation for one name, and returns how many subscriptions of that sort are left. */
  confirm({ head, firstItem, tail }: ReplyScanner): number {
    const counts = this.#counts;
    const total = Number(tail.slice(1));
    this.#isResp2 = head.startsWith('*');
    if (/^s(?:un)?subscribe$/.test(firstItem)) return (counts.shards = total);
    // The server counts channels and patterns together.
    if (firstItem.startsWith('p')) return (counts.patterns = total - counts.channels);
    return (counts.channels = total - counts.patterns);
  }
}
