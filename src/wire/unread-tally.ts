import type { UnreadTraffic } from '../model/commit.ts';

/** Counts the connections that the proxy could not read, once for each reason. */
export class UnreadTally {
  readonly #byReason = new Map<string, { readonly seen: WeakSet<object>; connections: number }>();

  /** Returns whether the reason is new. */
  add(connection: object, reason: string): boolean {
    const entry = this.#byReason.get(reason) ?? { seen: new WeakSet(), connections: 0 };
    if (entry.seen.has(connection)) return false;
    entry.seen.add(connection);
    entry.connections += 1;
    this.#byReason.set(reason, entry);
    return entry.connections === 1;
  }

  view(): readonly UnreadTraffic[] {
    return [...this.#byReason].map(([reason, { connections }]) => ({ reason, connections }));
  }
}
