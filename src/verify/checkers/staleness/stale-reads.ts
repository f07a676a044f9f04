/**
 * Names each stale read of a history by how its client could notice it, for `watch`, labs, pages and slides:
 *
 *     ann: write x=2, read x → 1                         misses own write
 *     bob: read x → 2, read x → 1                        back in time
 *     bob: read y → 1 (written after x=2), read x → 1    wrong order
 *     bob: read x → 1, after x=2 was acknowledged        stale read
 *
 * The checker `staleness` finds the reads, so that a screen and `check` count the same.
 */
import { findBoundary } from '../../../lib/sorted.ts';
import { parsePosition, sameEpoch } from '../../../replication/log/position.ts';
import { precedes, type History, type Operation } from '../../history/operation.ts';
import { formatValue, isList, valuesIn } from '../../history/value.ts';
import type { OutOfTime } from '../checker.ts';
import { reasonNotApplicable } from '../judge.ts';
import { partsOf, withOperations } from '../parts.ts';
import { isStaleForClient, judgeReads, staleness } from './staleness.ts';
import { kinds } from '../subject.ts';

/** The name of each kind. A read gets the first kind that fits it. A client can notice all but the last by itself. */
export const staleNames = {
  own: 'misses own write',
  back: 'back in time',
  order: 'wrong order',
  plain: 'stale read',
} as const;

export interface StaleRead<O = Operation> {
  readonly kind: keyof typeof staleNames;
  readonly read: O;
  /**
   * A write that the read lacks, although it was acknowledged before the read began. A write that the cluster has lost
   * is named only if the read is not known to lack another one.
   */
  readonly missed: O;
  /** For `back` and `order`: the earlier read of the same client that showed more. */
  readonly before?: O;
}

type IsLost = (write: Operation) => boolean;

/** A load can have very many stale reads, so each is compared only with the last reads of its client. */
const maxEarlier = 8;

/** Null: stale reads have no meaning for this history, or the time is up. Throws HistoryMistake. */
export function findStaleReads(
  history: History,
  isLost: IsLost = () => false,
  outOfTime: OutOfTime = () => false,
): readonly StaleRead[] | null {
  const operations = countersAsRegisters(history.operations);
  if (operations.length === 0 && history.operations.length > 0) return null;

  const model = kinds.find((kind) => kind === history.header.model);
  const judged = partsOf(withOperations(history, operations), model === undefined ? {} : { kind: model })
    .parts.filter(({ subject }) => reasonNotApplicable(staleness, subject) === null)
    .map(({ subject }) => judgeReads(subject, outOfTime));
  if (judged.length === 0 || judged.includes(null)) return null;

  const stale = judged.flatMap((reads) => reads!.filter(isStaleForClient));
  if (stale.length === 0) return [];
  // Checkers work on copies, and callers compare operations by identity.
  const originals = new Map(history.operations.map((operation) => [identify(operation), operation]));
  const classify = createClassifier(history.operations, isLost);
  return stale.map(({ read, first }) =>
    classify(originals.get(identify(read))!, originals.get(identify(first!))!),
  );
}

/** Several operations can stand in one line of a file. */
function identify({ line, start }: Operation): string {
  return `${line} ${start}`;
}

/**
 * `staleness` takes no counters. But if one node or one log has ordered the increments, each is a write of its result.
 * Other counters are left out, because a sum of several leaders can come back to an earlier value. Keys with an `edit`
 * are left out too.
 */
function countersAsRegisters(operations: readonly Operation[]): readonly Operation[] {
  const happened = operations.filter(({ outcome }) => outcome !== 'fail');
  const hasLog = happened.some(({ readAt }) => readAt !== undefined);
  const writes = happened.filter(({ f }) => f !== 'read');
  const unjudged = new Set<string | null>();
  for (const [key, keyWrites] of Map.groupBy(writes, (write) => write.key)) {
    const isOrdered = hasLog || keyWrites.every(({ node }) => node === keyWrites[0]!.node);
    const isUnjudged = ({ f, result }: Operation): boolean =>
      f === 'edit' || (f === 'incr' && (result === undefined || !isOrdered));
    if (keyWrites.some(isUnjudged)) unjudged.add(key);
  }
  return operations.filter(({ key }) => !unjudged.has(key)).map(asRegisterOperation);
}

function asRegisterOperation(operation: Operation): Operation {
  if (operation.f !== 'incr' || operation.result === undefined) return operation;
  return { ...operation, f: 'write', input: Number(operation.result), output: Number(operation.result) };
}

/** Returns a function that names a stale read, from the first write that it missed. */
function createClassifier(
  operations: readonly Operation[],
  isLost: IsLost,
): (read: Operation, first: Operation) => StaleRead {
  // Only a client with a name has a session in which it could notice anything.
  const readsBySession = Map.groupBy(
    operations.filter(
      ({ f, outcome, final, session, process }) =>
        f === 'read' && outcome === 'ok' && !final && session !== String(process),
    ),
    ({ session }) => session,
  );
  const writes = operations.filter(({ f, outcome }) => f !== 'read' && outcome !== 'fail');
  const surviving = writes.filter((write) => write.outcome === 'ok' && !isLost(write));
  const byKey = Map.groupBy(surviving, ({ key }) => key);
  const byAuthor = Map.groupBy(surviving, ({ key, session }) => formatValue([key, session]));
  const appends = Map.groupBy(
    writes.filter(({ f }) => f === 'append'),
    ({ key, input }) => formatValue([key, input]),
  );

  const hasPassed = createPassedTest(writes);
  return (read, first) => {
    /** The read lacks `first`. So it also lacks a write between `first` and itself, unless it shows its value. */
    const isMissedToo = (write: Operation | undefined): write is Operation =>
      write !== undefined && precedes(first, write) && precedes(write, read) && !showsWrite(read, write);

    // If the first missed write was lost, the next one explains the read better.
    const ofKey = byKey.get(read.key) ?? [];
    const next = ofKey[findBoundary(ofKey, (other) => !precedes(first, other))];
    const missed = isLost(first) && isMissedToo(next) ? next : first;

    const sessionReads = readsBySession.get(read.session);
    // A list does not show which of two equal elements it lacks.
    const isAmbiguous = (appends.get(formatValue([missed.key, missed.input]))?.length ?? 0) > 1;
    if (sessionReads === undefined || isAmbiguous) return { kind: 'plain', read, missed };

    // Has the client made a write that the read misses?
    if (missed.session === read.session) return { kind: 'own', read, missed };
    const ownWrites = byAuthor.get(formatValue([read.key, read.session])) ?? [];
    const lastOwnWrite = ownWrites[findBoundary(ownWrites, (other) => precedes(other, read)) - 1];
    if (isMissedToo(lastOwnWrite)) return { kind: 'own', read, missed: lastOwnWrite };

    // Has an earlier read of the client shown the missed write, or a later one?
    const readIndex = findBoundary(sessionReads, ({ start }) => start < read.start);
    const newerReads = sessionReads
      .slice(Math.max(0, readIndex - maxEarlier), readIndex)
      .filter((other) => precedes(other, read) && hasPassed(other, missed));
    const before = newerReads.findLast(({ key }) => key === read.key) ?? newerReads.at(-1);
    if (before === undefined) return { kind: 'plain', read, missed };
    return { kind: before.key === read.key ? 'back' : 'order', read, missed, before };
  };
}

/**
 * Returns a test of whether a read shows `missed` or a later write. A value can be written twice, so the value alone is
 * no proof.
 */
function createPassedTest(writes: readonly Operation[]): (read: Operation, missed: Operation) => boolean {
  const byValue = Map.groupBy(writes, (write) => {
    const { f, key, input } = asRegisterOperation(write);
    if (f === 'cas' && isList(input)) return formatValue([key, input[1] ?? null]);
    return f === 'write' || f === 'delete' ? formatValue([key, input]) : null;
  });
  return (read, missed) => {
    if (isList(read.output)) return showsWrite(read, missed);
    const isNewer = (write: Operation): boolean => write === missed || precedes(missed, write);
    return (read.output === null ? [null] : valuesIn(read.output)).some((value) => {
      const writesOfValue = byValue.get(formatValue([read.key, value])) ?? [];
      const sources = writesOfValue.filter((write) => !precedes(read, write));
      if (value !== null && sources.length > 0 && sources.every(isNewer)) return true;

      // The read may show an older write or the initial value, so its node must be known to have had a newer write.
      const wasAtNode = (write: Operation): boolean =>
        hasApplied(read, write) || (write.node === read.node && precedes(write, read));
      return sources.some((write) => isNewer(write) && wasAtNode(write));
    });
  };
}

export function showsWrite(read: Operation, { key, input }: Operation): boolean {
  if (read.f !== 'read' || read.outcome !== 'ok' || read.key !== key || input === null) return false;
  return (isList(read.output) ? read.output : valuesIn(read.output)).includes(input);
}

/** True if the node that answered a read is known to have applied the write. */
export function hasApplied(read: Operation, write: Operation): boolean {
  return (countEntriesAhead(read, write) ?? -1) >= 0;
}

/** How far the node that answered a read was past the write. Null unless both have a position in one epoch. */
export function countEntriesAhead(read: Operation, write: Operation): number | null {
  const [readAt, writeAt] = [read.readAt, write.at?.replace(/^\d+=/, '')].map((at) =>
    parsePosition(at ?? ''),
  );
  return readAt && writeAt && sameEpoch(readAt.epoch, writeAt.epoch) ? readAt.index - writeAt.index : null;
}

/**
 * Whether a user's own read of a key can miss an operation `f` of a load on that key. It cannot miss an `add`, because
 * each element of a set is stored under another key: `add s0 7` writes `s0/7`.
 */
export function mayBeMissed(f: string): boolean {
  return f !== 'read' && f !== 'add';
}
