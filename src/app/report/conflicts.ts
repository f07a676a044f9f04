import type { ClusterEvent } from '../../model/event.ts';
import {
  cutEventKey,
  listEventVersions,
  type EventVersion,
} from '../../replication/events/conflict-event.ts';
import type { Operation } from '../../verify/history/operation.ts';
import { isNamed } from '../../replication/events/event.ts';

/** The part that a write had in a conflict. */
export interface ConflictPart extends Omit<EventVersion, 'at'> {
  /** Another write of the conflict, if possible one that stayed. Null: the history has none. */
  readonly rival: Operation | null;
  readonly rivalTimestamp: number | null;
  /** The rule, as a clause. */
  readonly resolution: string;
}

/** By the line of the write. */
export function findConflictParts(
  events: readonly ClusterEvent[],
  operations: readonly Operation[],
): ReadonlyMap<number, ConflictPart> {
  const writes = new Map(operations.map((one) => [`${one.at} ${cutEventKey(one.key ?? '')}`, one]));
  const parts = new Map<number, ConflictPart>();
  for (const { fields } of events.filter(isNamed('conflict'))) {
    const versions = listEventVersions(fields).map(({ at, ...own }) => ({
      ...own,
      write: writes.get(`${at} ${fields.key}`),
    }));
    for (const { write, ...own } of versions) {
      if (write === undefined || parts.get(write.line)?.isDiscarded === true) continue;
      const others = versions.filter((one) => one.write !== write);
      const rival = others.find(({ isDiscarded }) => !isDiscarded) ?? others[0];
      parts.set(write.line, {
        ...own,
        rival: rival?.write ?? null,
        rivalTimestamp: rival?.timestamp ?? null,
        resolution: fields.resolution,
      });
    }
  }
  return new Map(
    operations.flatMap((write) =>
      parts.has(write.line) ? [[write.line, followToWinner(write, parts)] as const] : [],
    ),
  );
}

/** Nodes meet three writes in pairs, so the winner of one pair can lose the next. */
function followToWinner(write: Operation, parts: ReadonlyMap<number, ConflictPart>): ConflictPart {
  const own = parts.get(write.line)!;
  if (!own.isDiscarded) return own;
  // Nodes that have diverged can each discard the other's write.
  const passed = new Set<Operation | null>([write]);
  let { rival, rivalTimestamp } = own;
  for (;;) {
    const next = rival === null ? undefined : parts.get(rival.line);
    if (next?.isDiscarded !== true || passed.add(rival).has(next.rival)) break;
    ({ rival, rivalTimestamp } = next);
  }
  // Nothing is lost if the winner has the same value.
  return { ...own, rival, rivalTimestamp, isDiscarded: rival?.input !== write.input };
}

/** In UTC, with as many digits as a reader needs to compare it with `other`. */
export function sayTimestamp(ms: number, other: number | null): string {
  const [own, theirs] = [ms, other ?? ms].map((one) => new Date(one).toJSON() ?? '');
  if (own!.slice(0, 10) !== theirs!.slice(0, 10)) return own!.slice(0, 16).replace('T', ' ');
  return own!.slice(11, own!.slice(0, 19) === theirs!.slice(0, 19) ? 23 : 19);
}
