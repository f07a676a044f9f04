import { Worker } from 'node:worker_threads';
import { ReplabError } from '../../cluster/control/errors.ts';
import type { CheckReport, CheckRequest } from '../../verify/checkers/check-report.ts';
import type { FromChecker } from './check-worker.ts';
import type { Context } from './command.ts';

/** Checks a history in a thread, so that progress and Ctrl-C work meanwhile. Throws `bad-history`. */
export async function checkInThread(
  context: Pick<Context, 'progress' | 'signal'>,
  request: CheckRequest,
): Promise<{ readonly report: CheckReport; readonly exported: string | null }> {
  const url = new URL(import.meta.url.endsWith('.ts') ? './check-worker.ts' : './check.js', import.meta.url);
  const worker = new Worker(url, { name: 'check', workerData: request, execArgv: [] });
  const { promise, resolve, reject } = Promise.withResolvers<Extract<FromChecker, { type: 'done' }>>();
  worker.on('message', (message: FromChecker) => {
    if (message.type === 'progress') context.progress(message.line);
    else if (message.type === 'done') resolve(message);
    else
      reject(
        new ReplabError('bad-history', { file: request.file, line: message.line, detail: message.message }),
      );
  });
  worker.on('error', reject);
  const abort = (): void => reject(context.signal.reason);
  context.signal.addEventListener('abort', abort, { once: true });
  try {
    return await promise;
  } finally {
    context.signal.removeEventListener('abort', abort);
    await worker.terminate();
  }
}
