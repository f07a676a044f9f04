import { parentPort, workerData } from 'node:worker_threads';
import { HistoryMistake } from '../../../verify/history/mistake.ts';
import type { History } from '../../../verify/history/operation.ts';
import { readHistory, type HistoryFormat } from '../../../verify/history/read-history.ts';
import { decodeFile } from '../../../lib/decode-file.ts';
import { assert } from '../../../lib/assert.ts';
import { checkHistory, type CheckReport, type CheckRequest } from '../../../verify/checkers/check-report.ts';

export interface ToChecker extends CheckRequest {
  /** The contents of the file. */
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly format: HistoryFormat | null;
  /** The report is for a page: see `Operation.isDrawn`. */
  readonly isDrawn?: true;
}

/** The messages of the thread: lines of progress, and at the end the report or the mistake in the file. */
export type FromChecker =
  | { readonly type: 'progress'; readonly line: string }
  | { readonly type: 'done'; readonly report: CheckReport; readonly exported: string | null }
  | { readonly type: 'no-text'; readonly wrong: string }
  | { readonly type: 'empty' }
  | { readonly type: 'mistake'; readonly line: number; readonly message: string };

/**
 * The entry of the thread that checks a history. The check computes without a pause, for as long as its budget. The
 * main thread stays free to show progress and to handle interruptions. An error that is not caught here ends the
 * thread.
 */
assert(parentPort !== null, 'checks run in a worker thread');
const host = parentPort;
const tell = (message: FromChecker): void => host.postMessage(message);

/** Neither the bytes nor their text outlive this call. Each needs as much memory as the operations. */
function read({ bytes, format, isDrawn }: ToChecker): History | FromChecker {
  const decoded = decodeFile(bytes, { allowNul: true });
  bytes.buffer.transfer(0);
  if ('wrong' in decoded) return { type: 'no-text', wrong: decoded.wrong };
  if (decoded.text.trim() === '') return { type: 'empty' };
  const history = readHistory(decoded.text, format ?? undefined);
  return isDrawn
    ? { ...history, operations: history.operations.map((one) => ({ ...one, isDrawn })) }
    : history;
}

try {
  const request = workerData as ToChecker;
  const history = read(request);
  const progress = (line: string): void => tell({ type: 'progress', line });
  if ('type' in history) tell(history);
  else tell({ type: 'done', ...checkHistory(history, request, () => performance.now(), progress) });
} catch (error) {
  if (!(error instanceof HistoryMistake)) throw error;
  tell({ type: 'mistake', line: error.line, message: error.message });
}
