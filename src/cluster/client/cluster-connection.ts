import type { Snapshot } from '../../model/snapshot.ts';
import type { ClusterSpec } from '../../model/spec.ts';
import { attach, helloMs, onlyCluster } from '../control/attach.ts';
import { readRecord } from '../control/cluster-record.ts';
import type { RequestOptions } from '../control/client.ts';
import { ReplabError } from '../control/errors/errors.ts';
import type { Method, Methods } from '../control/message.ts';
import { stateRoot } from '../control/state-dir.ts';
import { explained } from './explain.ts';
import type { Attachment } from '../control/attachment.ts';

/** The connection to a cluster that is up. */
export interface ClusterConnection {
  readonly name: string;
  readonly spec: ClusterSpec;
  readonly dir: string;
  /** Only for a cluster that runs elsewhere. It contains logins, which no output may show. */
  readonly attached?: Attachment | undefined;
  /**
   * Identifies the cluster's present data. It changes with a `reset`, and differs for another cluster of the same name.
   */
  life(): string;
  /** See `ClusterRecord`. */
  readonly unnamedLife?: string | undefined;
  /**
   * Works like `ControlClient.request`. The signal of this connection ends the request, unless `options` has another
   * one.
   */
  request<M extends Method>(
    method: M,
    params: Methods[M]['params'],
    options?: RequestOptions<M>,
  ): Promise<Methods[M]['result']>;
  /** Returns the snapshot of a probe round that begins now. `expect` and `wait` use it. */
  freshSnapshot(): Promise<Snapshot>;
  /** Returns the snapshot of the newest probe round at once. It is up to 100 ms old. */
  recentSnapshot(): Promise<Snapshot>;
  /** Tells the user why an operation waits. */
  readonly progress?: ((line: string) => void) | undefined;
  /** The `--timeout` of the command that has opened the connection. */
  readonly timeoutMs?: number | undefined;
  close(): void;
}

export interface OpenOptions {
  /** Null: the one cluster that is up. */
  readonly name: string | null;
  readonly signal?: AbortSignal;
  readonly root?: string;
  readonly progress?: (line: string) => void;
  /** A supervisor that is silent for this time is `unresponsive`. It gets at most five seconds, and a server all. */
  readonly withinMs?: number;
}

/**
 * Connects to a cluster's supervisor. Throws ReplabError: `no-cluster`, `several-clusters` without a name;
 * `no-such-cluster`, `cluster-kept`, `supervisor-gone`, `unresponsive` with one.
 */
export async function openCluster({
  name,
  signal,
  progress,
  root = stateRoot(),
  withinMs,
}: OpenOptions): Promise<ClusterConnection> {
  const { client, spec, life, unnamedLife, dir, attached, isOutdated } = await attach(
    root,
    name ?? onlyCluster(root),
    Math.min(helloMs, withinMs ?? helloMs),
  );
  if (isOutdated) {
    client.close();
    throw new ReplabError('runs-older', { cluster: spec.name });
  }
  const own = signal === undefined ? {} : { signal };
  return {
    name: spec.name,
    spec,
    dir,
    attached,
    progress,
    timeoutMs: withinMs,
    unnamedLife,
    life() {
      const now = readRecord(dir);
      return now.type === 'record' ? now.record.life : life;
    },
    request: (method, params, options = {}) => client.request(method, params, { ...own, ...options }),
    freshSnapshot: () => client.request('snapshot', { fresh: true }, own),
    recentSnapshot: () => client.request('snapshot', { fresh: false }, own),
    close: () => client.close(),
  };
}

/** Opens a cluster while `use` runs. If `use` fails, the error gets the cause that the cluster shows. */
export async function withCluster<T>(
  options: OpenOptions,
  use: (cluster: ClusterConnection) => Promise<T>,
): Promise<T> {
  const cluster = await openCluster(options);
  try {
    return await use(cluster);
  } catch (error) {
    throw await explained(error, cluster);
  } finally {
    cluster.close();
  }
}
