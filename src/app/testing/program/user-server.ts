import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { awaitExiting } from '../../../cluster/os/exiting-processes.ts';
import { pollUntil } from '../../../cluster/os/poll.ts';
import { formatEngineFlags } from '../../../cluster/servers/engine-lists.ts';
import { engines } from '../../../engines/engines.ts';
import { formatDuration, waitable } from '../../../lib/duration.ts';
import { defaultEngine } from '../../../model/spec.ts';
import type { Context } from '../../cli/command.ts';
import type { DatabaseGuard } from '../../commands/clusters/guard-database.ts';
import { runCaptured, type ProgramSetting, type RunServer } from './captured-run.ts';
import { OutputFile } from './output-file.ts';
import { excerptOutput, findLastError } from './output.ts';
import { Restarter } from './restarter.ts';
import { findUnreached, type WatchedStore } from '../stores/unreached-store.ts';
import { startUserProgram, type UserProgram } from '../../commands/shared/program/user-program.ts';
import { findListener } from '../../../cluster/os/loopback.ts';

export interface ServeOptions {
  readonly engine: string | null;
  readonly serve: string | null;
  readonly ready: string | null;
  readonly timeout: number | null;
  readonly jobs?: number;
  readonly upstream?: string | null;
  readonly restart?: boolean;
}

const notExecutableExit = 126;
const notFoundExit = 127;
const usualStartMs = 60_000;
/** A server that is killed may leave a lock file, which would stop its next start. */
const graceMs = 5000;
/** The longest wait for the port of a server that exits. A process counts as ended before its last thread has closed the port. */
const closingMs = 2000;

export const jobsAdvice =
  'With --jobs, each server needs its own $PORT and its own files; REPLAB_JOB has its number.';

/** The server or worker of `--serve`. It can start again after it has stopped. */
export class UserServer implements RunServer {
  readonly output: OutputFile;
  /** Its exit code, if it has ended by itself since its last start. */
  exit: number | null = null;
  /** Only with `--restart`. An exit that it answers leaves `exit` null. */
  readonly restarter: Restarter | null;
  /** It has listened at its port since its last start. Most workers do not. */
  #hasPort = false;
  readonly #options: ServeOptions;
  readonly #setting: ProgramSetting;
  #program: UserProgram | null = null;
  #isPortTaken = false;
  #stores: readonly WatchedStore[] = [];

  /** The variables of `setting` include `PORT`. */
  constructor(options: ServeOptions, setting: ProgramSetting) {
    this.#options = options;
    this.#setting = setting;
    this.restarter = options.restart === true ? new Restarter() : null;
    this.output = new OutputFile(setting.dir, setting.hide);
  }

  /** A port does not tell, because a worker can have one for health checks. */
  get mayBeWorker(): boolean {
    return this.#options.ready !== null;
  }

  /** The server has to be started. */
  get pid(): number {
    return this.#program!.pid;
  }

  get isStarted(): boolean {
    return this.#program !== null;
  }

  /** False if the last start found the port in use, or the shell could not run the command. No connection is expected then. */
  get hasRun(): boolean {
    return !this.#isPortTaken && this.exit !== notExecutableExit && this.exit !== notFoundExit;
  }

  describeWait(): string {
    return `waiting for the server ${this.#options.ready === null ? `to listen at PORT=${this.#setting.variables['PORT']}` : 'to pass --ready'}`;
  }

  /** Does nothing if the server was started and not stopped. */
  async start(late?: AbortSignal, extraMs = 0): Promise<string | null> {
    if (this.isStarted) return null;
    const { variables } = this.#setting;
    this.#isPortTaken = await this.#listens();
    if (this.#isPortTaken) return `found port ${variables['PORT']} in use, perhaps by an earlier copy`;
    const program = this.#spawn();
    const ended = new AbortController();
    const noteExit = (code: number): void => {
      if (this.#program === program) this.exit = code;
      ended.abort();
    };
    [this.#program, this.exit] = [program, null];
    program.exit.then(noteExit, () => noteExit(notFoundExit));
    const limitMs = (this.#options.timeout ?? usualStartMs) + extraMs;
    const limit = AbortSignal.timeout(waitable(limitMs));
    const beganMs = performance.now();
    const missing = await this.#awaitReady(
      AbortSignal.any([this.#setting.signal, ended.signal, limit, late ?? limit]),
    );
    this.#setting.signal.throwIfAborted();
    this.#hasPort = await this.#listens();
    if (ended.signal.aborted) return `ended with exit ${await program.exit} before it was ready`;
    const waitedMs = limit.aborted ? limitMs : performance.now() - beganMs;
    return missing && `was not ready after ${formatDuration(waitedMs)}: ${missing}`;
  }

  /** As `start`, but shows the output of a server that does not become ready, and throws `serve-failed`. `stores` has the main store first. */
  async require(context: Context, guard: DatabaseGuard, stores: readonly WatchedStore[]): Promise<void> {
    this.#stores = stores;
    const from = this.output.size;
    const reason = await this.start();
    if (reason !== null) await this.refuse(context, guard, reason, from);
  }

  /** Shows the output since `from`, and throws `serve-failed`. */
  async refuse(context: Context, guard: DatabaseGuard, reason: string, from = 0): Promise<never> {
    guard.explainClosedPorts();
    const output = this.output.read(from);
    if (output.trim() !== '') context.announce(excerptOutput({ output }, 20).join('\n'));

    const detail = findLastError(output);
    const unreached = this.hasRun ? await findUnreached(this.#stores) : null;
    if (unreached === null) throw new ReplabError('serve-failed', { reason, advice: this.#advise(), detail });

    // A server with a typo or a lazy pool makes no connection either, so the usual advice follows.
    const usual = this.#advise({ namesEnv: false });
    const advice = `${unreached.advice} Otherwise, ${usual[0]!.toLowerCase()}${usual.slice(1)}`;
    throw new ReplabError('serve-failed', { reason, advice, detail, unreached: unreached.name });
  }

  /** Says how the server has crashed; null if it is up. A wrapper such as nodemon outlives its server, so the port counts too. */
  async findCrash(): Promise<string | null> {
    if (this.isStarted) await awaitExiting(this.pid, closingMs);
    const listens = await this.#listens();
    this.#hasPort ||= listens;
    if (this.exit !== null && listens)
      return `the command of the server ended with exit ${this.exit}, and left its port to a background process`;
    if (this.exit !== null) return `the server ended with exit ${this.exit}`;
    if (this.restarter?.isOn === true && this.restarter.count > 0) return null;
    return this.#hasPort && !listens ? 'the server no longer listens at its port' : null;
  }

  async stop(): Promise<void> {
    const program = this.#program;
    this.#program = null;
    if (this.restarter !== null) this.restarter.isOn = false;
    if (program === null) return;
    await program.end(graceMs);
    await pollUntil(async () => !(await this.#listens()), { pauseMs: 10, withinMs: closingMs });
  }

  async close(): Promise<void> {
    await this.stop();
    this.output.close();
  }

  #spawn(): UserProgram {
    const [serve, { variables }, { stdio }] = [this.#options.serve!, this.#setting, this.output];
    if (this.restarter === null)
      return startUserProgram(['/bin/sh', '-c', serve], variables, stdio, 'server');
    const program = startUserProgram(this.restarter.wrap(serve), variables, [...stdio, 'pipe'], 'server');
    this.restarter.supervise(program, graceMs);
    return program;
  }

  #advise({ namesEnv } = { namesEnv: true }): string {
    if (this.#isPortTaken)
      return 'End that process, and keep the server in the foreground, so that replab can end it.';
    const flags = formatEngineFlags(engines.filter(({ variables }) => variables.url === 'DATABASE_URL'));
    const isDefault = (this.#options.engine ?? defaultEngine) === defaultEngine;
    const ofEngine = isDefault ? ` DATABASE_URL needs ${flags}.` : '';
    // The connections that the proxy has seen may all be those of `--ready`, or of the probe of a worker.
    const mayLackAddress = this.#options.upstream || (this.mayBeWorker && this.hasRun);
    const ofEnv =
      namesEnv && mayLackAddress
        ? ' If it cannot find its database, map the variable with that address, as in `--env DB_URL` or `--env DB_PORT=port`.'
        : '';
    const address = this.#options.upstream ? ofEnv : `${ofEnv}${ofEngine}`;
    const jobs = (this.#options.jobs ?? 1) > 1 ? ` ${jobsAdvice}` : '';
    if (this.exit !== null && /(?:table|relation|column)\b.* already exists/i.test(this.output.read()))
      return 'If the server runs its migrations at startup, leave out --init, or `init:` in replab.yaml.';
    if (this.exit !== null)
      return `Correct the command, and keep the server in the foreground.${address}${jobs}`;
    const ready =
      this.#options.ready === null
        ? 'Let the server listen at the port in the variable PORT, as with `APP_PORT=$PORT npm start`, or give --ready a command that reaches it. For a worker, `--ready true` is often enough.'
        : 'Check the shell command of --ready, which has to end with exit 0.';
    return `${ready} --timeout allows a slower start.${address}${jobs}`;
  }

  /** Says what was missing when `signal` ended the wait; null if the server is ready. */
  async #awaitReady(signal: AbortSignal): Promise<string | null> {
    const { ready } = this.#options;
    let missing =
      ready === null ? `nothing listens at port ${this.#setting.variables['PORT']}` : '--ready did not end';
    const isReady = async (): Promise<boolean> => {
      if (ready === null) return await this.#listens();
      const { exit, output } = await runCaptured(
        ['/bin/sh', '-c', ready],
        { ...this.#setting, signal },
        null,
      );
      if (exit === 0) return true;
      const error = findLastError(output);
      missing = `--ready ended with exit ${exit}${error === null ? '' : ` (${error})`}`;
      return false;
    };
    try {
      await pollUntil(isReady, { pauseMs: ready === null ? 20 : 100, signal });
      return null;
    } catch (error) {
      if (signal.aborted) return missing;
      throw error;
    }
  }

  async #listens(): Promise<boolean> {
    return (await findListener(Number(this.#setting.variables['PORT']))) !== null;
  }
}
