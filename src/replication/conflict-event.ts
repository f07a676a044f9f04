import type { SeenEvent } from './observer.ts';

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

/** The versions of the event `conflict`; none for any other. Events of older releases name no losers and no timestamps. */
export function listEventVersions({
  name,
  fields,
}: Pick<SeenEvent, 'name' | 'fields'>): readonly EventVersion[] {
  if (name !== 'conflict') return [];
  const split = (field: string): readonly string[] => fields[field]?.toString().split(' ') ?? [];
  return split('versions').map((at, i) => ({
    at,
    timestamp: split('timestamps').map(Number)[i] ?? null,
    isDiscarded: split('losers').includes(at),
  }));
}
