import { linesInOrder, type HistoryLine } from '../../../src/verify/history/in-order.ts';
import type { Header, Operation } from '../../../src/verify/history/operation.ts';

/**
 * Writes replab's own format, with one operation map on each line, in the order of events. `readHistory` reads it.
 */
export function writeHistory(operations: readonly Operation[], header: Header = {}): string {
  return [{ schema: 'replab.history/1', ...header }, ...linesInOrder(operations).map(eventMap)]
    .map((event) => `${JSON.stringify(event)}\n`)
    .join('');
}

/** Leaves out fields that are not known. */
function eventMap({ operation, completes }: HistoryLine): object {
  const { process, session, f, key, input, output, outcome, node, final, at } = operation;
  const ms = completes ? operation.endMs : operation.startMs;
  return {
    type: completes ? outcome : 'invoke',
    process,
    ...(session === String(process) ? {} : { session }),
    f,
    ...(key === null ? {} : { key }),
    value: completes ? output : input,
    ...(ms === null ? {} : { time: Math.round(ms * 1e6) }),
    ...(node === null ? {} : { node }),
    ...(final ? { final } : {}),
    ...(completes && at !== undefined ? { at } : {}),
  };
}
