import type { NodeId } from '../node-id.ts';
import type { LeaderlessMessage } from './message.ts';

/** The speed of a very slow link. */
const charactersPerMs = 20;
/** Even such a link delivers a smaller message before it is repeated. */
export const largeCharacters = 4096;

/**
 * Remembers the large messages that may still be on their way. Copies of them would fill a slow link, and delay all later
 * requests.
 */
export class LargeMessages {
  readonly #arrivesAt = new Map<string, number>();

  /** False if the same message was sent so recently that it need not have arrived. */
  admit(to: NodeId, message: LeaderlessMessage, now: number): boolean {
    const size = estimateSize(message);
    if (size < largeCharacters || message.class === 'heartbeat') return true;
    // A message for a new incarnation of the receiver, or with more versions of its key, is no copy.
    const clock = 'versions' in message ? message.versions.clock : null;
    const name = JSON.stringify([
      to,
      message.class,
      message.id,
      'for' in message ? message.for : null,
      clock,
    ]);
    if (this.#arrivesAt.has(name)) return false;
    this.#arrivesAt.set(name, now + size / charactersPerMs);
    return true;
  }

  forgetArrived(now: number): void {
    for (const [name, at] of this.#arrivesAt) if (at <= now) this.#arrivesAt.delete(name);
  }
}

/** In a batch, keys, clocks and hashes can be most of the size. */
export function estimateSize(message: LeaderlessMessage): number {
  if (message.class === 'repaired' || message.class === 'handoff') return JSON.stringify(message).length;
  return 'versions' in message
    ? message.versions.siblings.reduce((sum, { value }) => sum + (value?.length ?? 0), 0)
    : 0;
}
