/**
 * The supervisor is the background process of one cluster. It starts the nodes, applies the faults, and serves the requests
 * of commands on a control socket. This file leads it from its start to its end:
 *
 *     startSupervisor    locks the cluster's directory (the claim), builds the parts, listens, and starts the nodes
 *     ready              resolves when the followers have caught up; after a failed start, the cluster is down again
 *     down               ends all processes, and removes or keeps the data
 *
 * It also takes the cluster down by itself, and keeps the data, if the proxy ends or the directory is lost.
 */
import { rmSync, statfsSync } from 'node:fs';
import type { Snapshot } from '../../model/snapshot.ts';
import type { ClusterSpec } from '../../model/spec.ts';
import { ReplabError, describeError, summarizeError } from '../control/errors/errors.ts';
import { endProcesses } from '../state/leftovers.ts';
import type { Methods } from '../control/message.ts';
import { within } from '../os/poll.ts';
import { type ControlServer, serveControl } from '../control/server.ts';
import { paths, removeClusterDir } from '../state/state-dir.ts';
import type { Proxy } from '../proxy/host.ts';
import { findCrash } from '../servers/process/log-tail.ts';
import { BootError } from '../servers/node-runner.ts';
import { type Claim, claimCluster, type ClaimOptions } from './start/claim.ts';
import { type RunningCluster, createCluster, type ClusterStart } from './cluster.ts';
import { bringUp, takeDown } from './lifecycle.ts';
import { type Lifecycle, createHandlers } from './methods.ts';
import { dirname } from 'node:path';
import type { ErrorCode } from '../control/errors/error-table.ts';
import { limitToAttached } from './nodes/attached.ts';
import { steerLagAround } from './lag/lag-handlers.ts';

export interface SupervisorOptions extends ClaimOptions, ClusterStart {
  /** The cluster's directory. */
  readonly dir: string;
  readonly name: string;
  /** Null: the specification of the kept data. */
  readonly spec: ClusterSpec | null;
  /** The proxy. It starts while the cluster is claimed. */
  readonly proxy: Promise<Proxy>;
}

/** Claims the cluster, listens on its control socket, and begins to start the nodes. Throws if that is not possible. */
export async function startSupervisor({
  dir,
  name,
  spec,
  isRecorded,
  address,
  installation,
  proxy,
  ...claiming
}: SupervisorOptions): Promise<Supervisor> {
  const claim = await claimCluster(dir, name, spec, claiming);
  try {
    // The starts overlap: the processes of built-in nodes begin now, and open their disks only when the record names them.
    claim.kind.hosting.startAhead?.(claim.record);
    const cluster = await createCluster(dir, claim, await proxy, { isRecorded, installation, address });
    const supervisor = new Supervisor(cluster, claim);
    await supervisor.begin();
    return supervisor;
  } catch (error) {
    // The cluster has never run. So only data from before the start stay.
    try {
      if (claim.kind.hosting.startAhead !== undefined) await endProcesses(name, claim.record.now);
      if (claim.kept) claim.record.tryChange({ phase: 'kept' });
      else if (claim.lock.isOurs()) await removeClusterDir(dir, claim.record.now.socket);
    } finally {
      claim.lock.release();
    }
    throw error;
  }
}

type Progress = (line: string) => void;

/** The supervisor checks this often that its directory still exists. A check takes some microseconds. */
const pollMs = 1000;
/** After a failed start, the launcher has this long to ask for the error. */
const askMs = 5000;

export class Supervisor implements Lifecycle {
  readonly claim: Claim;
  /** The number of the event `up`; 0 before that event. */
  event = 0;
  readonly #cluster: RunningCluster;
  readonly #listeners = new Set<Progress>();
  /** The last line of progress. Commands that ask later get it first. */
  #lastProgress: string | null = null;
  readonly #isDown = Promise.withResolvers<void>();
  #server: ControlServer | null = null;
  #pollTimer: NodeJS.Timeout | null = null;
  #up: Promise<void> | null = null;
  /** Resolves when a command has called `ready`. */
  readonly #isAsked = Promise.withResolvers<void>();
  #lost: ReplabError | null = null;
  #goingDown: Promise<Methods['down']['result']> | null = null;

  constructor(cluster: RunningCluster, claim: Claim) {
    this.#cluster = cluster;
    this.claim = claim;
  }

  async begin(): Promise<void> {
    const { record, events, proxy, recorder } = this.#cluster;
    const { socket, token, spec, attached } = record.now;
    if (this.claim.reaped > 0) events.append(null, 'reaped', { processes: this.claim.reaped });
    const all = steerLagAround(createHandlers(this.#cluster, this), this.#cluster);
    const handlers = attached === undefined ? all : limitToAttached(all, spec.name, attached);
    this.#server = await serveControl({ socketPath: socket, token, handlers });

    const { kept } = this.claim;
    const unrecorded = recorder.isOn ? {} : { recorded: false };
    this.event = events.append(null, 'up', {
      nodes: spec.nodes.length,
      mode: spec.mode,
      kept,
      ...unrecorded,
    });
    recorder.follow({ ...this.#cluster, phase: () => this.phase() });

    this.#pollTimer = setInterval(() => this.#endIfLost(), pollMs);
    this.#up = this.#bringUp();
    // Commands that call `ready` get the error. There may be none.
    this.#up.catch(() => {});
    void proxy.ended.then((error) => (error === null ? null : this.#onProxyEnded(error)));
  }

  phase(): Snapshot['phase'] {
    const { phase } = this.#cluster.record.now;
    return this.#goingDown === null && phase !== 'kept' ? phase : 'stopping';
  }

  /** Resolves when the cluster is ready. Rejects when it could not get ready, or has lost its directory since. */
  async ready(progress: Progress): Promise<void> {
    this.#isAsked.resolve();
    await this.#withProgress(progress, this.#up ?? Promise.resolve());
    if (this.#lost !== null) throw this.#lost;
  }

  /** Takes the cluster down. Later calls get the result of the first. */
  down(keep: boolean, progress: Progress): Promise<Methods['down']['result']> {
    this.#goingDown ??= this.#takeDown(keep).finally(() => this.#isDown.resolve());
    return this.#withProgress(progress, this.#goingDown);
  }

  /** Settles when the cluster is down and all connections to the control socket are closed. */
  async ended(): Promise<void> {
    await this.#isDown.promise;
    await this.#server?.close();
    const { lock, record } = this.claim;
    if (lock.isOurs()) rmSync(record.now.socket, { force: true });
    lock.release();
  }

  async #bringUp(): Promise<void> {
    try {
      await bringUp(this.#cluster, this.claim.kept, (line) => this.#reportProgress(line));
    } catch (error) {
      const lost = this.#endIfLost();
      // A node that `down` ends during its start has not failed.
      const isEnded =
        this.#goingDown !== null && error instanceof ReplabError && failedStarts.includes(error.code);
      const cause = isEnded ? new ReplabError('stopping', { cluster: this.#cluster.spec.name }) : error;
      const why = this.claim.kept ? cause : explainFailedStart(cause, this.#cluster);

      // Kept data get their former `--config` back, because the new one may be why a server did not start.
      const { record, kept, keptConfig: config } = this.claim;
      if (kept && config !== record.now.spec.config)
        record.tryChange({ spec: { ...record.now.spec, config: config ?? {} } });

      // Wait until `up` has connected and can get the error, because the end of the cluster removes the socket.
      await within(this.#isAsked.promise, askMs);
      await this.down(kept, () => {});
      throw lost ?? why;
    }
  }

  async #takeDown(keep: boolean): Promise<Methods['down']['result']> {
    if (this.#pollTimer !== null) clearInterval(this.#pollTimer);
    this.#cluster.record.tryChange({ phase: 'stopping' });
    return await takeDown(this.#cluster, keep, (line) => this.#reportProgress(line));
  }

  /**
   * Takes the cluster down at once if its directory was removed, replaced, emptied or renamed. Another cluster may already
   * use that path, so nothing there is touched. Returns the error, or null.
   */
  #endIfLost(): ReplabError | null {
    if (this.#goingDown !== null) return this.#lost;
    this.#lost = this.claim.record.lost();
    if (this.#lost === null) return null;
    console.error(this.#lost.message);
    // The cast narrows `shard`: in an event it can only be a number, and in the facts of an error also another value.
    this.#cluster.events.append(
      null,
      'state-lost',
      this.#lost.facts as ReplabError['facts'] & { shard?: number },
    );
    // The data are kept, because the directory may only have been renamed.
    this.down(true, () => {}).catch((error: unknown) => console.error(error));
    return this.#lost;
  }

  /** Takes the cluster down, because it has no links without the proxy. The data are kept. */
  async #onProxyEnded(error: Error): Promise<void> {
    console.error(error);
    if (this.#goingDown === null) this.#cluster.events.append(null, 'proxy-ended', { reason: error.message });
    await this.down(true, () => {});
  }

  #reportProgress(line: string): void {
    this.#lastProgress = line;
    for (const listener of this.#listeners) listener(line);
  }

  #withProgress<T>(progress: Progress, done: Promise<T>): Promise<T> {
    if (this.#lastProgress !== null) progress(this.#lastProgress);
    this.#listeners.add(progress);
    return done.finally(() => this.#listeners.delete(progress));
  }
}

const failedStarts: readonly ErrorCode[] = ['node-failed', 'server-failed'];
/** The advice of these errors assumes that the cluster exists, but a new one is removed after a failed start. */
const errorsWithAdvice: readonly ErrorCode[] = [
  ...failedStarts,
  'not-ready',
  'not-taken-over',
  'store-unusable',
];

/** A new cluster does not get ready with less free space than this for each node. */
const neededKiB = 256;

/**
 * The reason why a new cluster did not start. Call it before the files are removed, because that frees space on the
 * disk.
 */
function explainFailedStart(error: unknown, { dir, spec }: Pick<RunningCluster, 'dir' | 'spec'>): unknown {
  if (!(error instanceof ReplabError)) return error;
  // A node that cannot use its store or get a port also leaves a stack, but that is no bug.
  const isExplained =
    error.code === 'no-free-port' || (error.cause instanceof BootError && error.cause.store !== null);
  const crash = isExplained ? null : describeFirstCrash(dir, spec);
  if (crash === null && !errorsWithAdvice.includes(error.code)) return error;

  const detail = crash ?? (error.code === 'not-ready' ? describeError(error).why : summarizeError(error));
  const lowSpace = findLowSpace(dirname(dir), neededKiB * spec.nodes.length);
  const failed = failedStarts.includes(error.code) && { failedNode: String(error.facts.node) };
  return new ReplabError(
    'not-ready',
    { cluster: spec.name, detail, ...failed, ...lowSpace },
    { cause: error },
  );
}

function describeFirstCrash(dir: string, { nodes }: ClusterSpec): string | null {
  for (const node of nodes) {
    const crash = findCrash(paths.nodeLog(dir, node));
    if (crash !== null) return `Node ${node} crashed: ${crash}`;
  }
  return null;
}

/** The free space at `path`, if it is less than `enoughKiB`. Empty if there is enough, or if that is not known. */
function findLowSpace(
  path: string,
  enoughKiB: number,
): { readonly path?: string; readonly freeKiB?: number } {
  try {
    const { bavail, bsize } = statfsSync(path);
    const freeKiB = Math.floor((bavail * bsize) / 1024);
    return freeKiB < enoughKiB ? { path, freeKiB } : {};
  } catch {
    return {};
  }
}
