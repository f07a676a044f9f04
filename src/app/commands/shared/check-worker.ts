import { parentPort, workerData } from 'node:worker_threads';
import { HistoryMistake } from '../../../verify/history/mistake.ts';
import { assert } from '../../../lib/assert.ts';
import { checkHistory, type CheckReport, type CheckRequest } from '../../../verify/checkers/check-report.ts';

/** The messages of the thread: lines of progress, and at the end the report or the mistake in the file. */
export type FromChecker =
  | { readonly type: 'progress'; readonly line: string }
  | { readonly type: 'done'; readonly report: CheckReport; readonly exported: string | null }
  | { readonly type: 'mistake'; readonly line: number; readonly message: string };

/**
 * The entry of the thread that checks a history. The check computes without a pause, for as long as its budget. The
 * main thread stays free to show progress and to handle interruptions. An error that is not caught here ends the
 * thread.
 */
assert(parentPort !== null, 'checks run in a worker thread');
const host = parentPort;
const tell = (message: FromChecker): void => host.postMessage(message);

try {
  const done = checkHistory(
    workerData as CheckRequest,
    () => performance.now(),
    (line) => tell({ type: 'progress', line }),
  );
  tell({ type: 'done', ...done });
} catch (error) {
  if (!(error instanceof HistoryMistake)) throw error;
  tell({ type: 'mistake', line: error.line, message: error.message });
}
