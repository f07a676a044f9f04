import type { Operation } from './operation.ts';

/** A line of a history: the invocation of an operation, or its completion. */
export interface HistoryLine {
  readonly operation: Operation;
  readonly completes: boolean;
}

/**
 * Invocations and completions in the order in which they happened. The history does not record when a client gave up
 * an unknown operation (`info`): its completion comes just before the next invocation of the same process, and is left out if
 * there is none.
 */
export function linesInOrder(operations: readonly Operation[]): readonly HistoryLine[] {
  // `start` and `end` are whole numbers, so half a step less is just before the next invocation.
  const beforeNextStart = new Map<Operation, number>();
  const lastOfProcess = new Map<number, Operation>();
  for (const operation of operations.toSorted((a, b) => a.start - b.start)) {
    const previous = lastOfProcess.get(operation.process);
    if (previous !== undefined) beforeNextStart.set(previous, operation.start - 0.5);
    lastOfProcess.set(operation.process, operation);
  }

  const lines: { readonly moment: number; readonly line: HistoryLine }[] = [];
  for (const operation of operations) {
    lines.push({ moment: operation.start, line: { operation, completes: false } });
    const end = operation.outcome === 'info' ? beforeNextStart.get(operation) : operation.end;
    if (end !== undefined) lines.push({ moment: end, line: { operation, completes: true } });
  }
  return lines.toSorted((a, b) => a.moment - b.moment).map(({ line }) => line);
}
