import type { ClusterEvent } from '../../model/event.ts';
import type { Operation } from '../../verify/history/operation.ts';

/** The part that a write had in a conflict. */
export interface ConflictPart {
  /** The time that last-write-wins compared, in milliseconds since 1970; null under other rules. */
  readonly timestamp: number | null;
  readonly isDiscarded: boolean;
  /** Another write of the conflict, if possible one that stayed. Null: the history has none. */
  readonly rival: Operation | null;
  readonly rivalTimestamp: number | null;
  /** The rule, as a clause. */
  readonly resolution: string;
}

/** Events have only the beginning of a long key. */
const keyLetters = 100;

/** The versions of the event `conflict`; none for any other. Events of older releases name no losers and no timestamps. */
export function listEventVersions({
  name,
  fields,
}: Pick<ClusterEvent, 'name' | 'fields'>): readonly (Pick<ConflictPart, 'timestamp' | 'isDiscarded'> & {
  readonly at: string;
})[] {
  if (name !== 'conflict') return [];
  const split = (field: string): readonly string[] => fields[field]?.toString().split(' ') ?? [];
  return split('versions').map((at, i) => ({
    at,
    timestamp: split('timestamps').map(Number)[i] ?? null,
    isDiscarded: split('losers').includes(at),
  }));
}

/** By the line of the write. */
export function findConflictParts(
  events: readonly ClusterEvent[],
  operations: readonly Operation[],
): ReadonlyMap<number, ConflictPart> {
  const writes = new Map(operations.map((one) => [`${one.at} ${one.key?.slice(0, keyLetters)}`, one]));
  const parts = new Map<number, ConflictPart>();
  for (const { name, fields } of events) {
    const versions = listEventVersions({ name, fields }).map(({ at, ...own }) => ({
      ...own,
      write: writes.get(`${at} ${fields['key']}`),
    }));
    for (const { write, ...own } of versions) {
      if (write === undefined || parts.get(write.line)?.isDiscarded === true) continue;
      const others = versions.filter((one) => one.write !== write);
      const rival = others.find(({ isDiscarded }) => !isDiscarded) ?? others[0];
      parts.set(write.line, {
        ...own,
        // Nothing is lost if both wrote the same.
        isDiscarded: own.isDiscarded && rival?.write?.input !== write.input,
        rival: rival?.write ?? null,
        rivalTimestamp: rival?.timestamp ?? null,
        resolution: String(fields['resolution']),
      });
    }
  }
  return parts;
}

/** In UTC, with as many digits as a reader needs to compare it with `other`. */
export function sayTimestamp(ms: number, other: number | null): string {
  const [own, theirs] = [ms, other ?? ms].map((one) => new Date(one).toJSON() ?? '');
  if (own!.slice(0, 10) !== theirs!.slice(0, 10)) return own!.slice(0, 16).replace('T', ' ');
  return own!.slice(11, own!.slice(0, 19) === theirs!.slice(0, 19) ? 23 : 19);
}
