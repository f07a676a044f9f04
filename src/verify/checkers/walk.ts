/**
 * Helpers that go through the operations of a history in real time. For these operations,
 *
 *     |-- a --|      |-- c --|
 *         |------ b ------|
 *
 * `walkInTime` calls enter(a), enter(b), leave(a), enter(c). So a checker can judge each operation by all that had ended
 * before it.
 */
import type { Operation } from '../history/operation.ts';
import { countBefore } from '../../lib/sorted.ts';
import type { Finding } from './checker.ts';

/**
 * Calls `enter` for each operation in the order in which they began, and before that `leave` for all that had ended by
 * then. Stops at the first result of `enter` that is not null, and returns it.
 */
export function walkInTime<T>(
  operations: readonly Operation[],
  leave: (operation: Operation) => void,
  enter: (operation: Operation) => T | null,
): T | null {
  const byStart = operations.toSorted((a, b) => a.start - b.start);
  const byEnd = operations.toSorted((a, b) => (a.end < b.end ? -1 : 1));
  let ended = 0;
  for (const operation of byStart) {
    while (ended < byEnd.length && byEnd[ended]!.end < operation.start) {
      leave(byEnd[ended]!);
      ended += 1;
    }
    const result = enter(operation);
    if (result !== null) return result;
  }
  return null;
}

/** The `ok` operations of each session. */
function sessionsOf(operations: readonly Operation[]): readonly (readonly Operation[])[] {
  return [
    ...Map.groupBy(
      operations.filter(({ outcome }) => outcome === 'ok'),
      ({ session }) => session,
    ).values(),
  ];
}

/** Judges the reads of one session by its earlier operations. */
export interface SessionRule {
  /** Takes an operation of the session that has ended. */
  learn(operation: Operation): void;
  /** The number of reads in this operation that could miss what the session had read or written before. */
  expected(operation: Operation): number;
  /**
   * Null if the operation keeps the rule. Otherwise a function that describes the violation, because only the first is
   * reported.
   */
  missed(operation: Operation): (() => Finding) | null;
}

/**
 * Applies a new rule to each session. `seen`: the number of reads that could have shown a violation. `found`: the
 * violations.
 */
export function judgeSessions(
  operations: readonly Operation[],
  createRule: () => SessionRule,
): { readonly seen: number; readonly found: (() => Finding)[] } {
  let seen = 0;
  const found: (() => Finding)[] = [];
  for (const session of sessionsOf(operations)) {
    const rule = createRule();
    walkInTime(session, rule.learn, (operation) => {
      seen += rule.expected(operation);
      const violation = rule.missed(operation);
      if (violation !== null) found.push(violation);
      return null;
    });
  }
  return { seen, found };
}

/** Returns an entry of a map, and creates it if it is missing. */
export function entry<K, V>(map: Map<K, V>, key: K, make: () => V): V {
  const known = map.get(key);
  if (known !== undefined) return known;
  const created = make();
  map.set(key, created);
  return created;
}

/** Returns a function that finds, among the writes that had ended before a moment, the one that began last. */
export function lastBegunByEnd(writes: readonly Operation[]): (moment: number) => Operation | null {
  const byEnd = writes.toSorted((a, b) => a.end - b.end);
  const last: Operation[] = [];
  for (const write of byEnd) {
    const before = last.at(-1);
    last.push(before !== undefined && before.start > write.start ? before : write);
  }
  return (moment) => last[countBefore(byEnd.length, (i) => byEnd[i]!.end >= moment) - 1] ?? null;
}
