/**
 * Finds stale reads at the end of a load's history. The checker needs the write of each value, which can lie long before
 * that end. But a load writes each value only once, and each client runs one operation at a time. So a value without a
 * write in this part was written before its client's first operation there.
 */
import { isBefore, listPossibleWrites, listTexts, mayLeave } from './anomalies.ts';
import type { LoadReads, SeenOperation } from './observation.ts';

/** `single`: the single commands, which can write the keys of a load too. */
export function markLoadReads(
  operations: readonly SeenOperation[],
  single: readonly SeenOperation[],
): readonly SeenOperation[] {
  const wholeFromMs = findWholeFromMs(operations);
  const byKey = Map.groupBy([...single, ...operations], ({ key }) => key);
  return operations.map((read) => {
    if (read.f !== 'read' || read.answer?.outcome !== 'ok') return read;
    const writes = listPossibleWrites(read.key, byKey.get(read.key)!);
    const missed = writes.findLast((one) => one.f === 'write' && one.load !== null && isBefore(one, read));
    if (missed === undefined) return read;
    const values = listTexts(read.answer.value);
    const isStale = (values.length === 0 ? [null] : values).every((value) => {
      const sources = writes.filter((one) => mayLeave(one, value));
      return sources.length > 0
        ? sources.every((one) => isBefore(one, missed))
        : missed.startMs >= wholeFromMs;
    });
    return isStale ? { ...read, stale: { kind: 'plain', read, missed } } : read;
  });
}

/** The time by which all writes before this part of the history had ended; infinite if that is not known. */
function findWholeFromMs(operations: readonly SeenOperation[]): number {
  const clients = [...Map.groupBy(operations, ({ client }) => client).values()];
  // With unknown outcomes or with `--pipeline`, an earlier write can still take effect.
  const isSequential = clients.every((own) =>
    own.every(
      ({ answer }, i) =>
        answer?.outcome !== 'info' && (answer?.endMs ?? Infinity) <= (own[i + 1]?.startMs ?? Infinity),
    ),
  );
  return isSequential ? Math.max(...clients.map(([first]) => first!.startMs)) : Infinity;
}

/** Undefined if the load's reads cannot be judged. That needs plain writes, as in the workload `register`. */
export function countLoadReads(marked: readonly SeenOperation[]): LoadReads | undefined {
  if (!marked.some(({ f }) => f === 'write')) return undefined;
  const reads = marked.filter(({ f, answer }) => f === 'read' && answer?.outcome === 'ok');
  const wholeFromMs = findWholeFromMs(marked);
  return {
    load: marked[0]!.load!,
    total: reads.length,
    stale: reads.filter(({ stale }) => stale !== undefined).length,
    canFindStale: marked.some(
      ({ f, answer, startMs }) => f === 'write' && answer?.outcome === 'ok' && startMs >= wholeFromMs,
    ),
    siblings: reads.filter(({ answer }) => listTexts(answer!.value).length > 1).length,
    lastMs: reads.at(-1)?.startMs ?? -Infinity,
  };
}
