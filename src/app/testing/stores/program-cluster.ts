/** `run`, `sweep` and `drill` start a cluster that exists only for a program of the user. */
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { describeLimit } from '../../../cluster/control/errors/facts.ts';
import type { Variables } from '../../../cluster/servers/client-variables.ts';
import { derivePassword } from '../../../cluster/servers/drivers/login.ts';
import { reservePorts } from '../../../cluster/servers/process/reserve-ports.ts';
import { recordOrThrow } from '../../../cluster/state/attach.ts';
import { readRecord } from '../../../cluster/state/cluster-record.ts';
import { clusterDir } from '../../../cluster/state/state-dir.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import { waitable } from '../../../lib/duration.ts';
import { count } from '../../../lib/text.ts';
import { hidePasswords } from '../../../lib/url-password.ts';
import type { Context } from '../../cli/command.ts';
import { buildProgramEnv } from '../../commands/clusters/program-env.ts';
import { nameSecondCluster } from '../../commands/clusters/second-store.ts';
import { asksForBaseline, endStarted, type StartedCluster } from '../../commands/clusters/start-cluster.ts';
import type { ProgramCommand } from '../../commands/shared/program-commands.ts';
import { withCluster } from '../../commands/shared/with-cluster.ts';
import type { PageRun } from '../../report/page/page-data.ts';
import type { ProgramOptions, TestedProgram } from '../program/tested-program.ts';
import { startStores } from './start-stores.ts';
import { writePage } from './write-page.ts';

/** Runs after `--setup`, so that `reset` returns to the data that it leaves. It gets a connection to each store. */
export type PrepareData = (clusters: readonly ClusterConnection[], variables: Variables) => Promise<void>;

export interface StoresRequest {
  /** The name for the cluster of the main store. */
  readonly name: string;
  readonly prepare?: PrepareData | undefined;
  /** Ends only the start. */
  readonly stop?: AbortSignal;
}

/** The stores of one job, which has to end them: a `ProgramCluster`, or the proxy of `drill --upstream`. */
export interface ProgramStores {
  readonly name: string;
  /** `name`, and then the name of the second store's cluster. */
  readonly names: readonly string[];
  /** Such as `3 PostgreSQL nodes`. */
  readonly title: string;
  /** What `--json` tells of `--init`; null without it. */
  readonly init: object | null;
  /** Hides the passwords of URLs, and those of the stores, in free text. It also works after `end`. */
  readonly hidePasswords: (text: string) => string;
  /** The page has no such password. Unless `head` has timelines, it shows the recording of each store. */
  writePage(file: string, head: Partial<PageRun>): Promise<void>;
  /** Lets the cluster outlive `end`. False if it is gone. */
  release(): Promise<boolean>;
  end(): Promise<void>;
}

interface ClusterParts {
  /** With the name of the main store in `cluster`. */
  readonly context: Context;
  readonly command: ProgramCommand;
  readonly program: TestedProgram;
  readonly options: ProgramOptions;
  readonly names: readonly string[];
  /** With `--serve`: PORT and REPLAB_SPARE_PORT. They stay reserved until `reservation` is aborted. */
  readonly ownPorts: readonly number[];
  readonly reservation: AbortController;
}

/** The cluster of a program's main store. With `--with`, it owns the cluster of the second store too. */
export class ProgramCluster implements ProgramStores {
  readonly name: string;
  readonly names: readonly string[];
  readonly title: string;
  readonly init: object | null;
  readonly hidePasswords: (text: string) => string;
  readonly #parts: ClusterParts;
  readonly #started: readonly StartedCluster[];
  #isReleased = false;

  private constructor(parts: ClusterParts, started: readonly StartedCluster[]) {
    const { context, names } = parts;
    const [main, ...others] = started.map(({ kind }) => kind.engine.productTitle ?? 'built-in');
    const secrets = names.map((name) => readPassword(context.root, name));
    this.name = names[0]!;
    this.names = names;
    this.title = [count(started[0]!.spec.nodes.length, `${main} node`), ...others].join(' with ');
    this.init = started[0]!.init;
    this.hidePasswords = (text) => hidePasswords(text, { secrets });
    this.#parts = parts;
    this.#started = started;
  }

  /** The caller ends the cluster. */
  static async start(
    context: Context,
    command: ProgramCommand,
    program: TestedProgram,
    options: ProgramOptions,
    { name, prepare, stop = context.signal }: StoresRequest,
  ): Promise<ProgramCluster> {
    const reservation = new AbortController();
    const ownPorts = await reservePorts(options.serve === null ? 0 : 2, reservation.signal);
    const names = options.with === null ? [name] : [name, nameSecondCluster(name)];
    const parts = {
      context: { ...context, cluster: name },
      command,
      program,
      options,
      names,
      ownPorts,
      reservation,
    };

    const stoppable = { ...parts.context, signal: AbortSignal.any([context.signal, stop]) };
    const started = await startInTime(stoppable, name, {
      ...options,
      guard: program.guard,
      ...(prepare && {
        prepare: (main) =>
          withClusters(stoppable, names.slice(1), async (others) =>
            prepare([main, ...others], await buildEnv(parts, main)),
          ),
      }),
    }).catch((error: unknown) => {
      reservation.abort();
      throw error;
    });
    return new ProgramCluster(parts, started);
  }

  /** Opens a connection to one store while `work` runs. The default is the main store. */
  use<T>(work: (cluster: ClusterConnection) => Promise<T>, storeIndex = 0): Promise<T> {
    return withCluster({ ...this.#parts.context, cluster: this.names[storeIndex]! }, work);
  }

  /** Opens a connection to each store while `work` runs. */
  useAll<T>(work: (clusters: readonly ClusterConnection[]) => Promise<T>, signal: AbortSignal): Promise<T> {
    return withClusters({ ...this.#parts.context, signal }, this.names, work);
  }

  /** The variables through which the program finds its stores, and with `--serve` two free ports. */
  buildEnv(main: ClusterConnection): Promise<Variables> {
    return buildEnv(this.#parts, main);
  }

  writePage(file: string, head: Partial<PageRun>): Promise<void> {
    const { context, command, program } = this.#parts;
    return writePage(context, command, this.names, file, head, (text) =>
      program.hideSecrets(this.hidePasswords(text)),
    );
  }

  async release(): Promise<boolean> {
    this.#isReleased = (await awaitAll(this.#started.map((store) => store.release()))).some(Boolean);
    return this.#isReleased;
  }

  async end(): Promise<void> {
    const { context, reservation } = this.#parts;
    reservation.abort();
    if (this.#isReleased) for (const { client } of this.#started) client.close();
    else await awaitAll(this.#started.map((store) => endStarted(context, store)));
  }
}

async function buildEnv(
  { context, program, options, names, ownPorts }: ClusterParts,
  main: ClusterConnection,
): Promise<Variables> {
  const [port, sparePort] = ownPorts;
  return {
    ...(await buildProgramEnv(context, main, options.env, names[1])),
    ...(await program.guard.closePorts(names, ownPorts)),
    ...(port !== undefined && { PORT: String(port), REPLAB_SPARE_PORT: String(sparePort) }),
  };
}

function readPassword(root: string, cluster: string): string {
  return derivePassword(recordOrThrow(readRecord(clusterDir(root, cluster)), cluster, root).token);
}

function withClusters<T>(
  context: Context,
  [cluster, ...rest]: readonly string[],
  work: (clusters: readonly ClusterConnection[]) => Promise<T>,
): Promise<T> {
  if (cluster === undefined) return work([]);
  return withCluster({ ...context, cluster }, (first) =>
    withClusters(context, rest, (others) => work([first, ...others])),
  );
}

/** The user's files and set-up can hang too. Without them, a start has its own limits. */
async function startInTime(
  context: Context,
  name: string,
  options: ProgramOptions,
): Promise<readonly StartedCluster[]> {
  const { timeout } = options;
  if (timeout === null || !asksForBaseline(options)) return await startStores(context, name, options);
  const late = new AbortController();
  const error = new ReplabError('timeout', { what: 'The set-up', ...describeLimit(timeout) });
  const timer = setTimeout(() => late.abort(error), waitable(timeout));
  try {
    return await startStores(
      { ...context, signal: AbortSignal.any([context.signal, late.signal]) },
      name,
      options,
    );
  } catch (thrown) {
    throw late.signal.aborted ? error : thrown;
  } finally {
    clearTimeout(timer);
  }
}
