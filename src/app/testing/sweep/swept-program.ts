import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import { escapeControls } from '../../../lib/controls.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { Context } from '../../cli/command.ts';
import {
  describeEnd,
  runCaptured,
  type CapturedRun,
  type CaptureOptions,
  type ProgramSetting,
} from '../program/captured-run.ts';
import { findLastError } from '../program/output.ts';
import type { TestedProgram } from '../program/tested-program.ts';
import {
  findUnreached,
  watchCluster,
  type UnreachedStore,
  type WatchedStore,
} from '../stores/unreached-store.ts';
import { UserServer } from '../program/user-server.ts';
import type { SweepOptions } from './options.ts';
import { ServerStartup } from './startup.ts';
import { noSnapshots, traceStores } from './tracing.ts';

const usualCleanUpMs = 60_000;
/** A periodic job may meet a reset by chance. A server that crashes at so many in a row cannot be kept. */
const maxResets = 3;

/** The user's side of one job: the command, the server of `--serve`, and `--before-each`. */
export class SweptProgram {
  readonly setting: ProgramSetting;
  readonly startup = new ServerStartup();
  /** The ways in which the server has crashed during a run. */
  readonly crashes = new Set<string>();
  /** The same for crashes of the kept server between runs. */
  readonly resetCrashes = new Set<string>();
  /** A reset has closed the connections of the kept server, and a run began before it had a new one. */
  hasRunUnconnected = false;
  readonly #context: Context;
  readonly #program: TestedProgram;
  readonly #options: SweepOptions;
  readonly #server: UserServer | null;
  readonly #keptServer: UserServer | null;
  #hasNamedObstacle = false;

  constructor(context: Context, program: TestedProgram, options: SweepOptions, setting: ProgramSetting) {
    this.#context = context;
    this.#program = program;
    this.#options = options;
    this.setting = setting;
    this.#server = options.serve === null ? null : new UserServer(options, setting);
    this.#keptServer = options['keep-server'] ? this.#server : null;
  }

  /** Each run starts a server of its own. */
  get startsServer(): boolean {
    return this.#server !== null && this.#keptServer === null;
  }

  /** Call this before the baseline is saved, so that a reset keeps the rows that the server writes at its start. */
  async startKeptServer(clusters: readonly ClusterConnection[]): Promise<void> {
    if (this.#keptServer === null) return;
    this.#context.progress(this.#keptServer.describeWait());
    await this.#start(this.#keptServer, clusters);
  }

  /** Prepares a run on the data of the baseline. */
  async reset(clusters: readonly ClusterConnection[], attempt = 1): Promise<void> {
    const resetAll = (): Promise<unknown> => awaitAll(clusters.map((cluster) => this.#resetCluster(cluster)));
    const takeSnapshots = (): Promise<readonly Snapshot[]> =>
      awaitAll(clusters.map((cluster) => cluster.recentSnapshot()));
    const kept = this.#keptServer;
    if (kept !== null && (!kept.isStarted || (await kept.findCrash()) !== null)) {
      await kept.stop();
      // The server must not start on the data of a broken run, and the next reset removes what it writes at its start.
      await resetAll();
      await this.#start(kept, clusters);
    }
    const before = kept && (await takeSnapshots());
    await resetAll();
    await this.prepareRun(clusters, attempt);
    this.hasRunUnconnected ||=
      before !== null && (await takeSnapshots()).some((after, at) => isUnconnected(before[at]!, after));
  }

  async prepareRun(clusters: readonly ClusterConnection[], attempt = 1): Promise<void> {
    const { 'before-each': line, timeout } = this.#options;
    const run =
      line === null
        ? null
        : await runCaptured(['/bin/sh', '-c', line], this.setting, timeout ?? usualCleanUpMs);
    const crash = await this.#keptServer?.findCrash();
    if (crash && attempt < maxResets) {
      this.resetCrashes.add(crash);
      return this.reset(clusters, attempt + 1);
    }
    if (crash)
      throw new ReplabError('server-not-kept', {
        reason: crash,
        detail: findLastError(this.#keptServer!.output.read()),
      });
    if (run !== null && run.exit !== 0)
      throw new ReplabError('before-each-failed', {
        reason: describeEnd(run),
        detail: findLastError(run.output),
      });
  }

  /** Unless the server is kept, its start and its end belong to the run, and so their commits get traps too. */
  async run(
    limitMs: number | null,
    signal: AbortSignal,
    hooks: Omit<CaptureOptions, 'server'>,
    argv = this.#program.argv,
  ): Promise<CapturedRun> {
    const server = this.#server;
    const run = await runCaptured(argv, { ...this.setting, signal }, limitMs, { ...hooks, server });
    const crash = run.unready === undefined ? await server?.findCrash() : null;
    if (crash) this.crashes.add(crash);
    // A request that hangs in a kept server could write into the next run.
    if (this.#keptServer === null || run.exit === null || run.unready !== undefined || crash)
      await server?.stop();
    return crash ? { ...run, crash } : run;
  }

  /** Call this after a run whose server has failed. */
  async findUnreached(stores: readonly WatchedStore[]): Promise<UnreachedStore | null> {
    return this.#server!.hasRun ? await findUnreached(stores) : null;
  }

  async close(): Promise<void> {
    await this.#server?.close();
  }

  /** Waits until the startup is over, because a later commit of it would fall into a run. */
  async #start(kept: UserServer, clusters: readonly ClusterConnection[]): Promise<void> {
    await traceStores(clusters, noSnapshots, this.setting.signal, async ({ signal }) => {
      await kept.require(this.#context, this.#program.guard, await awaitAll(clusters.map(watchCluster)));
      await this.startup.awaitEnd(clusters, signal);
    });
  }

  async #resetCluster(cluster: ClusterConnection): Promise<void> {
    const { obstacle } = await cluster.request('reset', { usesRows: true });
    if (obstacle === undefined || this.#hasNamedObstacle) return;
    this.#hasNamedObstacle = true;
    this.#context.announce(
      `Restarting the database between runs, which is slower: ${escapeControls(obstacle)}.`,
    );
  }
}

/** A client that has not noticed the close keeps its socket, so only a new connection counts. */
function isUnconnected(before: Snapshot, after: Snapshot): boolean {
  const countOpened = ({ addressConnections: all }: Snapshot): number => all!.opened + all!.openedToNodes!;
  return (
    countOpened(after) === countOpened(before) &&
    before.links.some(({ from, connections }) => from === 'client' && connections > 0)
  );
}
