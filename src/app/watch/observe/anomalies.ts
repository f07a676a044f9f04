import { tryOr } from '../../../lib/try-or.ts';
import { comparePositions, parsePosition } from '../../../replication/log/position.ts';
import {
  findStaleReads,
  mayBeMissed,
  type StaleRead,
} from '../../../verify/checkers/staleness/stale-reads.ts';
import type { Operation } from '../../../verify/history/operation.ts';
import { isList, printValue, valuesIn, type Value } from '../../../verify/history/value.ts';
import { incarnationOf } from '../../../replication/node-id.ts';
import { listHomeCopies, type Observation, type SeenOperation } from './observation.ts';

/** The texts that a value of a history stands for: none, one, or several siblings. */
export function listTexts(value: Value): readonly string[] {
  return valuesIn(value).flatMap((one) =>
    one === null ? [] : typeof one === 'string' ? one : printValue(one),
  );
}

/** The value that a write leaves: null for a deletion, and undefined if it is not known. */
export function findWritten({ f, input, answer }: SeenOperation): string | null | undefined {
  // The only transaction of a command is the deletion of several keys.
  if (f === 'txn') return null;
  if (f === 'incr') return answer?.result ?? undefined;
  if (f === 'cas' && isList(input)) return listTexts(input[1] ?? null)[0] ?? null;
  return f === 'write' || f === 'delete' ? (listTexts(input)[0] ?? null) : undefined;
}

export function mayLeave(write: SeenOperation, value: string | null): boolean {
  return [value, undefined].includes(findWritten(write));
}

export function isAcknowledgedWrite({ f, answer }: SeenOperation): boolean {
  return f !== 'read' && answer?.outcome === 'ok';
}

/** Marks the writes that `isLost` or a conflict names as lost, and the stale reads. Only single commands are judged. */
export function markAnomalies(seen: Observation, isLost: (write: SeenOperation) => boolean): Observation {
  const withLosses = seen.operations.map((one): SeenOperation =>
    one.load === null && isAcknowledgedWrite(one) && (isLost(one) || hasLostConflict(one, seen))
      ? { ...one, isLost: true }
      : one,
  );
  const marked = new Map<SeenOperation, SeenOperation>();
  for (const stale of listStaleReads(withLosses, seen).toSorted((a, b) => a.read.startMs - b.read.startMs)) {
    // The picture finds operations by identity, and the earlier read can be marked too.
    const before = stale.before && marked.get(stale.before);
    const mark = stale.missed.isLost
      ? { missesLostWrite: true }
      : { stale: { ...stale, ...(before && { before }) } };
    marked.set(stale.read, { ...stale.read, ...mark });
  }
  return { ...seen, operations: withLosses.map((one) => marked.get(one) ?? one) };
}

/** Asks the judge about the reads of single commands. These can also miss the writes of a load. */
function listStaleReads(
  all: readonly SeenOperation[],
  seen: Observation,
): readonly StaleRead<SeenOperation>[] {
  const keys = new Set(all.flatMap(({ load, key }) => (load === null && key !== null ? key : [])));
  const judged = all.filter(({ load, f, key }) => load === null || (mayBeMissed(f) && keys.has(key!)));
  const known = Object.entries(seen.snapshot.options).flatMap(([name, value]) =>
    value === null ? [] : [[name, value] as const],
  );
  const header = { siblings: seen.kind.descriptor.hasSiblings(Object.fromEntries(known)) };
  const history = { header, operations: judged.map(toHistoryOperation), keyed: false };
  const found = tryOr(() => findStaleReads(history, ({ id }) => judged[id]!.isLost === true), null) ?? [];
  return found
    .map(({ kind, read, missed, before }) => ({
      kind,
      read: judged[read.id]!,
      missed: judged[missed.id]!,
      ...(before && { before: judged[before.id]! }),
    }))
    .filter((one) => one.read.f === 'read' && (one.missed.isLost || !mayBeGone(one, judged, seen)));
}

/** Times stand for the order of lines. A command without a name is a session of its own, as in a history. */
function toHistoryOperation(
  { client, f, key, input, startMs, answer }: SeenOperation,
  id: number,
): Operation {
  const outcome = answer?.outcome ?? 'info';
  const process = -1 - id;
  return {
    id,
    line: id,
    process,
    session: client ?? String(process),
    f,
    key,
    input,
    output: outcome === 'ok' ? answer!.value : input,
    outcome,
    start: startMs,
    end: outcome === 'info' ? Infinity : answer!.endMs,
    startMs,
    endMs: null,
    node: answer?.node ?? null,
    final: false,
    ...(answer?.at != null && { [f === 'read' ? 'readAt' : 'at']: answer.at }),
    ...(answer?.result != null && { result: answer.result }),
  };
}

/** True if the missed write may be lost, or replaced by a client without a history. The node is not just behind then. */
function mayBeGone(
  { read, missed }: StaleRead<SeenOperation>,
  all: readonly SeenOperation[],
  seen: Observation,
): boolean {
  const newest = listPossibleWrites(read.key, all).findLast((one) => isBefore(one, read) && !one.isLost);
  const wasReplaced = seen.kind.rules.hasCommonLog
    ? hasReached(read, missed)
    : isReadAtHolders(read, newest ?? missed, seen);
  return wasReplaced || hasVanished(newest ?? missed, seen);
}

/** True if all nodes that answered a read had confirmed the write themselves. Only a restart can have taken it from them. */
function isReadAtHolders(read: SeenOperation, write: SeenOperation, { snapshot }: Observation): boolean {
  const [asked, holders] = [read, write].map(({ answer }) =>
    answer!.replicas.length > 0 ? answer!.replicas : [answer!.node ?? ''],
  );
  const steady = snapshot.nodes.filter(
    ({ id, disk, boot }) => holders!.includes(id) && incarnationOf(disk) === 1 && boot === 1,
  );
  return asked!.every((node) => steady.some(({ id }) => id === node));
}

/** Nothing is lost if the winner has the same value. Nodes that have diverged disagree about the loser. */
function hasLostConflict(write: SeenOperation, { conflicts, snapshot }: Observation): boolean {
  const defeats = conflicts.filter(
    ({ key, versions }) =>
      key === write.key && versions.some(({ at, lost }) => lost && at === write.answer?.at),
  );
  if (defeats.length === 0 || snapshot.divergence.state === 'diverged') return false;
  const written = findWritten(write);
  return defeats.every(({ result }) => (written === null ? result.length > 0 : !result.includes(written!)));
}

/** A read at or after the position of a write has not missed it. A client without a history has then replaced the value. */
function hasReached(read: SeenOperation, write: SeenOperation): boolean {
  const [readAt, writeAt] = [read, write].map((one) => parsePosition(findSeenPosition(one) ?? ''));
  return readAt != null && writeAt != null && comparePositions(readAt, writeAt) >= 0;
}

/** The position of an operation within its shard. */
export function findSeenPosition({ answer }: SeenOperation): string | undefined {
  return answer?.at?.replace(/^\d+=/, '');
}

/** The writes that can have left the one value that a read returned. */
export function listSources(
  { f, key, answer }: SeenOperation,
  all: readonly SeenOperation[],
): readonly SeenOperation[] {
  const [value, sibling] = listTexts(answer?.value ?? null);
  if (f !== 'read' || answer?.outcome !== 'ok' || value === undefined || sibling !== undefined) return [];
  return listPossibleWrites(key, all).filter((one) => one.startMs < answer.endMs && mayLeave(one, value));
}

/** True if `read` returned an older value of a key than the `earlier` read, whichever writes have left the two. */
export function goesBack(
  earlier: SeenOperation,
  read: SeenOperation,
  all: readonly SeenOperation[],
): boolean {
  const { f, key, answer } = read;
  if (f !== 'read' || answer?.outcome !== 'ok' || earlier.key !== key || !isBefore(earlier, read))
    return false;
  const sources = listSources(earlier, all);
  const writes = listPossibleWrites(key, all).filter(({ startMs }) => startMs < answer.endMs);
  return (
    sources.length > 0 &&
    !hasReached(read, earlier) &&
    sources.every((one) => !one.isLost && isOlder(listTexts(answer.value), one, writes))
  );
}

/** True if only writes that had ended before `write` began can have left these values. */
function isOlder(values: readonly string[], write: SeenOperation, writes: readonly SeenOperation[]): boolean {
  return (values.length === 0 ? [null] : values).every((value) => {
    const sources = writes.filter((one) => mayLeave(one, value));
    // A value without a source comes from a client that replab does not record.
    return (value === null || sources.length > 0) && sources.every((one) => isBefore(one, write));
  });
}

export function listKeysOf({ key, input }: SeenOperation): readonly string[] {
  if (key !== null) return [key];
  return isList(input) ? input.flatMap((step) => (isList(step) ? listTexts(step[1] ?? null) : [])) : [];
}

/** The writes of a key that have taken effect, or may have. */
export function listPossibleWrites(
  key: string | null,
  all: readonly SeenOperation[],
): readonly SeenOperation[] {
  return all.filter(
    (one) =>
      one.f !== 'read' &&
      one.answer?.outcome !== 'fail' &&
      (one.key === key || (one.key === null && listKeysOf(one).includes(key!))),
  );
}

/** A write with an unknown outcome can take effect at any later time. */
export function isBefore({ answer }: SeenOperation, { startMs }: SeenOperation): boolean {
  return answer?.outcome === 'ok' && answer.endMs < startMs;
}

/** True if no node has the last recorded write of a key. A client that replab does not record may have replaced it. */
export function hasVanished(write: SeenOperation, { keys, operations, snapshot }: Observation): boolean {
  const key = keys.find((one) => one.key === write.key);
  const written = findWritten(write);
  if (key === undefined || written === undefined) return false;
  if (listPossibleWrites(key.key, operations).at(-1)?.startMs !== write.startMs) return false;
  if (snapshot.nodes.some(({ id }) => [undefined, 'hint', 'answered', 'old'].includes(key.copies[id]?.state)))
    return false;
  return listHomeCopies(key).every(([, { values }]) =>
    written === null ? values.length > 0 : !values.includes(written),
  );
}
