/**
 * Puts a time limit on the SQL requests of clients. node:sqlite has no interrupt and no progress handler, a long join
 * never calls back into JavaScript, and a thread inside SQLite cannot be terminated. So a request that may run long
 * first has a *trial* in a child process, which kills itself at the limit; the client then gets `sql-time-limit`.
 *
 * The trial opens the node's own file, and never commits. For a query, it gives the result. A write that has passed its
 * trial is then run again by the node. The child starts with the first trial, and ends with its node or after an idle
 * minute.
 */
import { fileURLToPath } from 'node:url';
import type { EntryBody } from '../../../replication/log/entry.ts';
import { mayRunLong } from '../../../replication/sql/cost.ts';
import type { Refused, SqlReadOp, SqlTables, SqlText, SqlWriteOp } from '../../../replication/sql/tables.ts';
import { drawValues, type SqlSetting } from '../sql/user-connection.ts';
import type { RequestValues } from '../sql/sql-functions.ts';
import type { TableStore } from '../table-store.ts';
import type { TrialOutcome, SqlTrial } from './trial.ts';
import { exactDuration } from '../../../lib/duration.ts';
import { maxSqlMemoryBytes } from '../../../replication/requests/limits.ts';
import { BlockingProcess } from '../blocking-process.ts';

/** The child enforces the time limit itself. This timeout is for a child that does not respond at all. */
const silenceMs = 20_000;
const idleMs = 60_000;

let running: BlockingProcess<TrialOutcome> | null = null;
let idleTimer: NodeJS.Timeout | undefined;

export class LimitedTables implements SqlTables {
  readonly #tables: TableStore;
  readonly #setting: SqlSetting;

  constructor(tables: TableStore, setting: SqlSetting) {
    this.#tables = tables;
    this.#setting = setting;
  }

  needsTrial(text: SqlText): boolean {
    return this.#setting.timeLimitMs !== undefined && mayRunLong(text, this.#tables.findCostlyNames());
  }

  execute(op: SqlWriteOp): ReturnType<SqlTables['execute']> {
    if (op.draft !== undefined) return this.#tables.execute(op);
    return this.#write(op, (values) => this.#tables.execute(op, values));
  }

  hashTableDefinitions(): ReturnType<SqlTables['hashTableDefinitions']> {
    return this.#tables.hashTableDefinitions();
  }

  draft(text: SqlText): ReturnType<SqlTables['draft']> {
    return this.#write(text, (values) => this.#tables.draft(text, values));
  }

  read(op: SqlReadOp): ReturnType<SqlTables['read']> {
    return op.kind === 'query' && this.needsTrial(op)
      ? this.#runTrial(op, false, drawValues(this.#setting))
      : this.#tables.read(op);
  }

  /** Applying a log entry has no time limit, or a slow follower would refuse what its leader has committed. */
  apply(body: EntryBody): string | null {
    return this.#tables.apply(body);
  }

  #write<T>(text: SqlText, work: (values?: RequestValues) => T): T | Refused {
    if (!this.needsTrial(text)) return work();
    // With the same time and random numbers, both runs take the same steps.
    const values = drawValues(this.#setting);
    const tried = this.#runTrial(text, true, values);
    return tried.ok ? work(values) : tried;
  }

  #runTrial({ sql, params = [] }: SqlText, writes: boolean, values: RequestValues): TrialOutcome {
    const { format, node, timeLimitMs } = this.#setting;
    return this.#tables.lendFile((file) =>
      runTrialProcess({ file, text: { sql, params }, writes, format, node, values, limitMs: timeLimitMs! }),
    );
  }
}

/** Runs the trial in another process, which starts at its first use. Its locks are free when this function returns. */
function runTrialProcess(trial: SqlTrial): TrialOutcome {
  // Ping first: if the child was killed from outside, its death must not be blamed on this statement.
  const pingReply = running?.ask({}, silenceMs) ?? restart().ask({}, silenceMs);
  if (pingReply === null) {
    stop();
    return { ok: false, code: 'turn-failed', detail: 'the node could not start a process for the statement' };
  }

  const beganMs = performance.now();
  const outcome = running!.ask(trial, trial.limitMs + silenceMs);
  clearTimeout(idleTimer);
  idleTimer = setTimeout(stop, idleMs).unref();

  if (outcome !== null) return outcome;

  // The child has died, and only the elapsed time tells whether it hit the time limit or the memory limit.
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
