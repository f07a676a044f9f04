/**
 * The child process in which a node tries SQL requests that may run long (*trials*), because SQLite cannot be interrupted.
 * During a trial, a watchdog thread kills the process at the limit of time or memory, or if the node has gone.
 */
import { Worker } from 'node:worker_threads';
import { maxSqlMemoryBytes } from '../../../replication/requests/limits.ts';
import { runTrial, type SqlTrial, type TrialOutcome } from './trial.ts';

/** A thread of its own, because SQLite blocks the main one. `deadline` is 0 between trials. */
const watchdogScript = `
const { deadline, parent, bytes } = require('node:worker_threads').workerData;
for (;;) {
  const end = Atomics.load(deadline, 0);
  if (end !== 0n && (process.hrtime.bigint() > end || process.ppid !== parent || process.memoryUsage.rss() > bytes))
    process.kill(process.pid, 'SIGKILL');
  Atomics.wait(deadline, 0, end, end === 0n ? Infinity : 20);
}`;

const deadline = new BigInt64Array(new SharedArrayBuffer(8));
const workerData = { deadline, parent: process.ppid, bytes: maxSqlMemoryBytes };
new Worker(watchdogScript, { eval: true, workerData }).unref();

function runWatched(trial: SqlTrial): TrialOutcome {
  Atomics.store(deadline, 0, process.hrtime.bigint() + BigInt(Math.ceil(trial.limitMs * 1e6)));
  Atomics.notify(deadline, 0);
  try {
    return runTrial(trial);
  } catch (error) {
    return { ok: false, code: 'turn-failed', detail: (error as Error).message };
  } finally {
    Atomics.store(deadline, 0, 0n);
  }
}

process.on('disconnect', () => process.exit());
// An empty request asks whether the process runs.
process.on('message', (request: SqlTrial | object) =>
  process.send!('file' in request ? runWatched(request) : {}),
);
