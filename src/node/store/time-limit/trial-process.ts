import { fileURLToPath } from 'node:url';
import { exactDuration } from '../../../lib/duration.ts';
import { maxSqlMemoryBytes } from '../../../replication/limits.ts';
import { BlockingProcess } from '../blocking-process.ts';
import type { SqlTrial, TrialOutcome } from './trial.ts';

/** The process keeps the time limit itself. This is for one that does not run at all. */
const silenceMs = 20_000;
const idleMs = 60_000;

let running: BlockingProcess<TrialOutcome> | null = null;
let idleTimer: NodeJS.Timeout | undefined;

/** Runs the trial in another process, which starts at its first use. Its locks are free when this function returns. */
export function runTrialProcess(trial: SqlTrial): TrialOutcome {
  // A process that someone has killed must not count against the statement.
  if (!running?.ask({}, silenceMs) && !restart().ask({}, silenceMs)) {
    stop();
    return { ok: false, code: 'turn-failed', detail: 'the node could not start a process for the statement' };
  }
  const beganMs = performance.now();
  const outcome = running!.ask(trial, trial.limitMs + silenceMs);
  clearTimeout(idleTimer);
  idleTimer = setTimeout(stop, idleMs).unref();
  if (outcome !== null) return outcome;
  stop();
  if (performance.now() - beganMs >= trial.limitMs)
    return { ok: false, code: 'sql-time-limit', detail: `the limit is ${exactDuration(trial.limitMs)}` };
  const detail = `the process that ran the request has ended, as it does at ${maxSqlMemoryBytes / 2 ** 20} MiB of memory`;
  return { ok: false, code: 'sql-error', detail };
}

function restart(): BlockingProcess<TrialOutcome> {
  stop();
  const script = new URL(import.meta.url.endsWith('.ts') ? './main.ts' : './sql-trial.js', import.meta.url);
  running = new BlockingProcess([fileURLToPath(script)], { TZ: process.env['TZ'] });
  return running;
}

function stop(): void {
  running?.close();
  running = null;
}
