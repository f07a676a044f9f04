import type { EventFields } from './event.ts';

export interface EventVersion {
  readonly at: string;
  /** The time that last-write-wins compared, in milliseconds since 1970; null under other rules. */
  readonly timestamp: number | null;
  readonly isDiscarded: boolean;
}

/** The event `conflict` has only the beginning of a long key. */
export function cutEventKey(key: string): string {
  return key.slice(0, 100);
}

/**
 * The versions in a `conflict` event, which stores them as lists in text. With `versions: '1@n1/3 1@n2/5'` and
 * `losers: '1@n1/3'`, the first of the two is discarded. Events of older releases name no losers and no timestamps.
 */
export function listEventVersions({
  versions,
  losers,
  timestamps,
}: EventFields['conflict']): readonly EventVersion[] {
  return versions.split(' ').map((at, i) => ({
    at,
    timestamp: timestamps?.split(' ').map(Number)[i] ?? null,
    isDiscarded: losers?.split(' ').includes(at) ?? false,
  }));
}
