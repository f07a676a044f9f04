/**
 * Keeps retries from filling a slow link. A node repeats an unconfirmed message every 500 ms, but a value of 100 kB needs
 * 5 s on a link of 20 kB/s, and its copies would delay all later requests. So that message is not sent again for 5 s.
 */
import type { NodeId } from '../node-id.ts';
import type { LeaderlessMessage } from './message.ts';

/** The speed of a very slow link: 20 kB/s. */
const charactersPerMs = 20;
/** Even such a link delivers a smaller message before it is repeated. */
export const largeCharacters = 4096;

export class LargeMessages {
  readonly #arrivesAt = new Map<string, number>();

  /** False if the same message was sent so recently that it need not have arrived. */
  admit(to: NodeId, message: LeaderlessMessage, now: number): boolean {
    const size = estimateSize(message);
    if (size < largeCharacters || message.class === 'heartbeat') return true;
    // A message for a new incarnation of the receiver, or with more versions of its key, is no copy.
    const clock = 'versions' in message ? message.versions.clock : null;
    const identity = JSON.stringify([
      to,
      message.class,
      message.id,
      'for' in message ? message.for : null,
      clock,
    ]);

    if (this.#arrivesAt.has(identity)) return false;
    this.#arrivesAt.set(identity, now + size / charactersPerMs);
    return true;
  }

  forgetArrived(now: number): void {
    for (const [identity, at] of this.#arrivesAt) if (at <= now) this.#arrivesAt.delete(identity);
  }
}

/** Counts only the characters of the values, except in a batch of keys, where clocks and hashes can be most of the size. */
export function estimateSize(message: LeaderlessMessage): number {
  if (message.class === 'repaired' || message.class === 'handoff') return JSON.stringify(message).length;
  return 'versions' in message
    ? message.versions.siblings.reduce((sum, { value }) => sum + (value?.length ?? 0), 0)
    : 0;
}
