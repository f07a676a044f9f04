import { isList, printValue, valuesIn, type Value } from '../../verify/history/value.ts';
import { listHomeCopies, type Observation, type SeenOperation } from './observation.ts';

/** The texts that a value of a history stands for: none, one, or several siblings. */
export function listTexts(value: Value): readonly string[] {
  return valuesIn(value).flatMap((one) =>
    one === null ? [] : typeof one === 'string' ? one : printValue(one),
  );
}

/** The value that a write leaves: null for a deletion, and undefined if it depends on the value before. */
export function findWritten({ f, input }: SeenOperation): string | null | undefined {
  if (f === 'cas' && isList(input)) return listTexts(input[1] ?? null)[0] ?? null;
  return f === 'write' || f === 'delete' ? (listTexts(input)[0] ?? null) : undefined;
}

export function isAcknowledgedWrite({ f, answer }: SeenOperation): boolean {
  return f !== 'read' && answer?.outcome === 'ok';
}

/** Marks the writes that `isLost` or a conflict names as lost, and the stale reads. Only single commands are judged. */
export function markAnomalies(seen: Observation, isLost: (write: SeenOperation) => boolean): Observation {
  const hasLostConflict = (write: SeenOperation): boolean =>
    // Nodes that have diverged disagree about the loser.
    seen.snapshot.divergence.state !== 'diverged' &&
    seen.conflicts.some(
      ({ key, versions, result }) =>
        key === write.key &&
        // Nothing is lost if the winner has the same value.
        versions.some(({ at, lost, value }) => lost && at === write.answer?.at && !result.includes(value!)),
    );
  const withLosses = seen.operations.map((one): SeenOperation =>
    one.load === null && isAcknowledgedWrite(one) && (isLost(one) || hasLostConflict(one))
      ? { ...one, isLost: true }
      : one,
  );
  const operations = withLosses.map((one) => {
    const missed = findMissed(one, withLosses);
    return missed === undefined || hasVanished(missed, seen) ? one : { ...one, missed };
  });
  return { ...seen, operations };
}

/** A read is stale if all writes that can explain its answer had ended before another acknowledged write began. */
function findMissed(read: SeenOperation, all: readonly SeenOperation[]): SeenOperation | undefined {
  const { answer } = read;
  if (read.f !== 'read' || read.load !== null || answer?.outcome !== 'ok') return undefined;
  const writes = listPossibleWrites(read.key, all).filter(({ startMs }) => startMs < answer.endMs);
  const newest = writes.findLast((one) => isBefore(one, read) && one.isLost !== true);
  return newest !== undefined && isOlder(listTexts(answer.value), newest, writes) ? newest : undefined;
}

/** True if only writes that had ended before `write` began can have left these values. */
function isOlder(values: readonly string[], write: SeenOperation, writes: readonly SeenOperation[]): boolean {
  return (values.length === 0 ? [null] : values).every((value) => {
    const sources = writes.filter((one) => [value, undefined].includes(findWritten(one)));
    // A value without a source comes from a client that replab does not record.
    return (value === null || sources.length > 0) && sources.every((one) => isBefore(one, write));
  });
}

/** An operation without a key is one on several keys. */
function listPossibleWrites(key: string | null, all: readonly SeenOperation[]): readonly SeenOperation[] {
  return all.filter((one) => one.f !== 'read' && (one.key ?? key) === key && one.answer?.outcome !== 'fail');
}

/** A write with an unknown outcome can take effect at any later time. */
function isBefore({ answer }: SeenOperation, { startMs }: SeenOperation): boolean {
  return answer?.outcome === 'ok' && answer.endMs < startMs;
}

/** True if no node has the last recorded write of a key. A client that replab does not record may have replaced it. */
export function hasVanished(write: SeenOperation, { keys, operations, snapshot }: Observation): boolean {
  const key = keys.find((one) => one.key === write.key);
  const written = findWritten(write);
  if (key === undefined || written === undefined) return false;
  if (listPossibleWrites(key.key, operations).at(-1)?.startMs !== write.startMs) return false;
  if (snapshot.nodes.some(({ id }) => key.copies[id] === undefined || key.copies[id].state === 'hint'))
    return false;
  return listHomeCopies(key).every(([, { values }]) =>
    written === null ? values.length > 0 : !values.includes(written),
  );
}
