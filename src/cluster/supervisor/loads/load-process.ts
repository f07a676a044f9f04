/**
 * Starts the child process of a load, a workload of many clients, that runs in the background. The process gets its plan over
 * IPC, and reports its first acknowledged write. So the command that starts it returns only when the load really writes.
 */
import { spawn } from 'node:child_process';
import { fstatSync } from 'node:fs';
import { dirname } from 'node:path';
import { errorFromWire, ReplabError } from '../../control/errors/errors.ts';
import type { FromLoad, ToLoad } from '../../control/load-message.ts';
import type { LoadPlan } from '../../control/load-plan.ts';
import { openFile } from '../../os/open-file.ts';
import { identifyChild, markVariable, type ProcessIdentity } from '../../os/process-identity.ts';
import { paths } from '../../state/state-dir.ts';
import { entryFile } from '../../os/entries.ts';
import { lastWords } from '../../servers/process/log-tail.ts';
import { parentDeathCommand } from '../../os/parent-death.ts';

export interface LoadProcess {
  readonly identity: ProcessIdentity;
  /** Resolves when a write of the load is acknowledged. Rejects if the process gives up or ends before that. */
  readonly acknowledged: Promise<{ readonly id: string; readonly event: number }>;
  readonly exited: Promise<void>;
  kill(): void;
}

export interface LoadProcessOptions {
  readonly dir: string;
  readonly cluster: string;
  /** Goes into the environment, so that a later command can find a leftover process. */
  readonly mark: string;
  readonly plan: LoadPlan;
  /** If no write is acknowledged within most of this time, the process gives up. */
  readonly withinMs: number;
}

/** The process gives up after this share of the time, so that the command gets the reason before its own time is over. */
const shareOfTime = 0.8;
/** A process that has given up has this long to end. Then it is killed. */
const graceMs = 10_000;

/** Starts the process of a load. It ends with the supervisor, even if the supervisor is killed. */
export function startLoadProcess({ dir, cluster, mark, plan, withinMs }: LoadProcessOptions): LoadProcess {
  const logFile = paths.loadLog(dir);
  using log = openFile(logFile, 'a', 0o600);
  const logStart = fstatSync(log.fd).size;
  const [command, ...args] = [...(parentDeathCommand() ?? []), process.execPath, entryFile('load')] as const;
  const child = spawn(command, args, {
    cwd: '/',
    stdio: ['ignore', log.fd, log.fd, 'ipc'],
    env: { ...process.env, [markVariable]: mark },
  });
  child.on('error', () => {});
  const identity = identifyChild(child);
  const facts = { cluster, workload: plan.workload, log: logFile };
  if (identity === null) {
    child.kill('SIGKILL');
    throw new ReplabError('load-failed', { ...facts, detail: `${command} could not be started` });
  }

  const acknowledged = Promise.withResolvers<{ readonly id: string; readonly event: number }>();
  acknowledged.promise.catch(() => {});
  const exited = Promise.withResolvers<void>();
  child.on('message', (message) => {
    const report = message as FromLoad;
    if (report.type === 'acknowledged') acknowledged.resolve(report);
    else acknowledged.reject(errorFromWire(report.code, report.facts));
  });
  child.once('exit', () => {
    const detail = lastWords(logFile, logStart);
    acknowledged.reject(new ReplabError('load-failed', { ...facts, ...(detail === null ? {} : { detail }) }));
    exited.resolve();
  });

  const kill = (): void => void child.kill('SIGKILL');
  const send = (message: ToLoad): void => void (child.connected && child.send(message, () => {}));
  send({ type: 'start', root: dirname(dir), cluster, plan });

  // Without an acknowledged write, the process is first asked to give up, and later killed.
  const giveUpTimer = setTimeout(() => send({ type: 'give-up', withinMs }), withinMs * shareOfTime);
  const killTimer = setTimeout(kill, withinMs + graceMs);
  // After a failure the kill is still due, until the process has exited.
  void acknowledged.promise.then(
    () => clearTimeout(killTimer),
    () => {},
  );
  void exited.promise.then(() => clearTimeout(killTimer));
  void Promise.race([acknowledged.promise.catch(() => {}), exited.promise]).then(() =>
    clearTimeout(giveUpTimer),
  );
  return { identity, acknowledged: acknowledged.promise, exited: exited.promise, kill };
}
