import type { NodeId } from '../node-id.ts';
import type { LeaderlessMessage } from './message.ts';

/** The speed of a very slow link. */
const charactersPerMs = 20;
/** Even such a link delivers a smaller message before it is repeated. */
const largeCharacters = 4096;

/**
 * Remembers the large messages that may still be on their way. Copies of them would fill a slow link, and delay all later
 * requests.
 */
export class LargeMessages {
  readonly #arrivesAt = new Map<string, number>();

  /** False if the same message was sent so recently that it need not have arrived. */
  admit(to: NodeId, message: LeaderlessMessage, now: number): boolean {
    if (!('versions' in message)) return true;
    const size = message.versions.siblings.reduce((sum, { value }) => sum + (value?.length ?? 0), 0);
    if (size < largeCharacters) return true;
    // A message for a new life of the receiver, or with more versions, is no copy.
    const name = JSON.stringify([to, { ...message, versions: message.versions.clock }]);
    if (this.#arrivesAt.has(name)) return false;
    this.#arrivesAt.set(name, now + size / charactersPerMs);
    return true;
  }

  forgetArrived(now: number): void {
    for (const [name, at] of this.#arrivesAt) if (at <= now) this.#arrivesAt.delete(name);
  }
}
