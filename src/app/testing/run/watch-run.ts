/** Runs the user's command in the terminal until it ends, with `--serve` beside its server. */
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import type { Variables } from '../../../cluster/servers/client-variables.ts';
import { watchProgramCalls } from '../../../cluster/state/program-calls.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import { waitable } from '../../../lib/duration.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { Context } from '../../cli/command.ts';
import { awaitUserProgram, startUserProgram } from '../../commands/shared/program/user-program.ts';
import type { ProgramOptions, TestedProgram } from '../program/tested-program.ts';
import { UserServer } from '../program/user-server.ts';
import type { ProgramCluster } from '../stores/program-cluster.ts';
import { watchCluster } from '../stores/unreached-store.ts';
import { passSignals } from './pass-signals.ts';
import type { CheckOptions } from './start-check.ts';

export type RunOptions = ProgramOptions & CheckOptions & { readonly 'leave-up': boolean };

export interface StartedRun {
  readonly context: Context;
  readonly program: TestedProgram;
  readonly options: RunOptions;
  readonly started: ProgramCluster;
}

export interface Ended {
  readonly exit: number;
  readonly tookMs: number;
  readonly timedOut: boolean;
  /** Only with `--serve`. `crash` is null if the server was still up when the command ended. */
  readonly server?: { readonly crash: string | null; readonly output: string };
}

export interface WatchedRun {
  readonly ended: Ended;
  /** A snapshot of each store from just before the program began. */
  readonly before: readonly Snapshot[];
  readonly hasCalledReplab: boolean;
}

export async function runUntilEnd(run: StartedRun): Promise<WatchedRun> {
  const { context, program, options, started } = run;
  const [variables, before, dir] = await started.useAll(async (clusters) => {
    const main = clusters[0]!;
    return [
      await started.buildEnv(main),
      await Promise.all(clusters.map((cluster) => cluster.recentSnapshot())),
      main.dir,
    ] as const;
  }, context.signal);
  const endWatch = watchProgramCalls(dir);
  const watch = (ended: Ended): WatchedRun => ({ ended, before, hasCalledReplab: endWatch() });
  if (options.serve === null) return watch(await runInTerminal(run, variables));
  const server = new UserServer(options, { variables, dir, signal: context.signal });
  try {
    context.progress(server.describeWait());
    await started.useAll(
      async (clusters) => server.require(context, program.guard, await awaitAll(clusters.map(watchCluster))),
      context.signal,
    );
    const ended = await runInTerminal(run, variables);
    return watch({ ...ended, server: { crash: await server.findCrash(), output: server.output.read() } });
  } finally {
    await server.close();
  }
}

async function runInTerminal(
  { context, program, options: { timeout } }: StartedRun,
  variables: Variables,
): Promise<Ended> {
  context.progress('');
  context.signal.throwIfAborted();
  const beganMs = performance.now();
  const late = timeout === null ? new AbortController().signal : AbortSignal.timeout(waitable(timeout));
  const running = startUserProgram(program.argv, variables, 'inherit');
  const keepSignals = passSignals(context, running.signal);
  try {
    const exit = await awaitUserProgram(running, AbortSignal.any([context.signal, late]));
    context.signal.throwIfAborted();
    const tookMs = Math.round(performance.now() - beganMs);
    return { exit: late.aborted ? exitCodes.timeout : exit, tookMs, timedOut: late.aborted };
  } finally {
    await running.end();
    keepSignals();
  }
}
