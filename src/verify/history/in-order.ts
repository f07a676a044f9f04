import type { Operation } from './operation.ts';

/** A line of a history: the invocation of an operation, or its completion. */
export interface HistoryLine {
  readonly operation: Operation;
  readonly completes: boolean;
}

/**
 * Invocations and completions in the order in which they happened. The history does not record when a client gave up
 * an unknown operation: its completion comes just before the next invocation of the same process, and is left out if
 * there is none.
 */
export function linesInOrder(operations: readonly Operation[]): readonly HistoryLine[] {
  const nextStart = new Map<Operation, number>();
  const last = new Map<number, Operation>();
  for (const operation of operations.toSorted((a, b) => a.start - b.start)) {
    const before = last.get(operation.process);
    if (before !== undefined) nextStart.set(before, operation.start - 0.5);
    last.set(operation.process, operation);
  }
  return operations
    .flatMap((operation) => {
      const begun = { moment: operation.start, line: { operation, completes: false } };
      const end = operation.outcome === 'info' ? nextStart.get(operation) : operation.end;
      return end === undefined ? [begun] : [begun, { moment: end, line: { operation, completes: true } }];
    })
    .toSorted((a, b) => a.moment - b.moment)
    .map(({ line }) => line);
}
