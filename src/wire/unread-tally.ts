import type { UnreadTraffic } from '../model/commit.ts';

export type UnreadCause = Omit<UnreadTraffic, 'connections'>;

/** Counts the connections that the proxy could not read, once for each reason. */
export class UnreadTally {
  readonly #byReason = new Map<
    string,
    { readonly cause: UnreadCause; readonly seen: WeakSet<object>; connections: number }
  >();

  /** Returns whether the reason is new. */
  add(connection: object, cause: UnreadCause): boolean {
    const entry = this.#byReason.get(cause.reason) ?? { cause, seen: new WeakSet(), connections: 0 };
    if (entry.seen.has(connection)) return false;
    entry.seen.add(connection);
    entry.connections += 1;
    this.#byReason.set(cause.reason, entry);
    return entry.connections === 1;
  }

  view(): readonly UnreadTraffic[] {
    return Array.from(this.#byReason.values(), ({ cause, connections }) => ({ ...cause, connections }));
  }
}
