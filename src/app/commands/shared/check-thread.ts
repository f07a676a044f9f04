import { getHeapStatistics } from 'node:v8';
import { Worker } from 'node:worker_threads';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import type { CheckReport, CheckRequest } from '../../../verify/checkers/check-report.ts';
import type { FromChecker, ToChecker } from './check-worker.ts';
import type { Context } from '../../cli/command.ts';

/**
 * Checks a history in a thread, so that progress and Ctrl-C work meanwhile. The thread takes the bytes away from the
 * caller. `source` names the file at the start of a sentence. Throws `bad-history`, `over-limit`, `usage`.
 */
export async function checkInThread(
  context: Pick<Context, 'progress' | 'signal'>,
  request: ToChecker,
  source = request.file,
): Promise<{ readonly report: CheckReport; readonly exported: string | null }> {
  // One allocation far past the limit would end the whole process, and not only the thread.
  if (request.bytes.length * minBytesPerLetter > heapBytes()) throw outOfMemory(request);
  const url = new URL(import.meta.url.endsWith('.ts') ? './check-worker.ts' : './check.js', import.meta.url);
  // Small buffers share their memory with others.
  const bytes =
    request.bytes.length === request.bytes.buffer.byteLength ? request.bytes : new Uint8Array(request.bytes);
  const worker = new Worker(url, {
    name: 'check',
    workerData: { ...request, bytes },
    transferList: [bytes.buffer],
    execArgv: [],
    resourceLimits: { maxYoungGenerationSizeMb: 24 },
  });
  const { promise, resolve, reject } = Promise.withResolvers<Extract<FromChecker, { type: 'done' }>>();
  worker.on('message', (message: FromChecker) => {
    if (message.type === 'progress') context.progress(message.line);
    else if (message.type === 'done') resolve(message);
    else if (message.type === 'empty') reject(usageError('check', `${source} is empty; expected a history.`));
    else if (message.type === 'no-text')
      reject(new ReplabError('usage', { message: `${source} ${message.wrong}.` }));
    else
      reject(
        new ReplabError('bad-history', { file: request.file, line: message.line, detail: message.message }),
      );
  });
  worker.on('error', (error: NodeJS.ErrnoException) =>
    reject(isOutOfMemory(error) ? outOfMemory(request) : error),
  );
  const abort = (): void => reject(context.signal.reason);
  context.signal.addEventListener('abort', abort, { once: true });
  try {
    return await promise;
  } finally {
    context.signal.removeEventListener('abort', abort);
    await worker.terminate();
  }
}

/** The text, and the values that are read from it. */
const minBytesPerLetter = 3;

/** V8 counts its space for new objects in the limit, and a history cannot stay there. */
function heapBytes(): number {
  const flags = `${process.env['NODE_OPTIONS']} ${process.execArgv.join(' ')}`;
  const given = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=([1-9]\d*)/g)].at(-1)?.[1];
  return given === undefined ? getHeapStatistics().heap_size_limit : Number(given) * 2 ** 20;
}

function isOutOfMemory({ code, message }: NodeJS.ErrnoException): boolean {
  return (
    code === 'ERR_WORKER_OUT_OF_MEMORY' ||
    /allocation failed|maximum size exceeded|Invalid string length/.test(message)
  );
}

function outOfMemory({ file }: CheckRequest): ReplabError {
  const mib = Math.round(heapBytes() / 2 ** 20);
  return new ReplabError('over-limit', {
    source: `The history in ${file}`,
    detail: `Its check needs more than the ${mib} MiB of memory that Node.js allows. If the machine has more, set NODE_OPTIONS=--max-old-space-size=${Math.max(2 * mib, 4096)}`,
  });
}
