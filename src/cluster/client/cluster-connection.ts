import type { Snapshot } from '../../model/snapshot.ts';
import type { ClusterSpec } from '../../model/spec.ts';
import { attach, helloMs, onlyCluster } from '../state/attach.ts';
import { readRecord } from '../state/cluster-record.ts';
import type { RequestOptions } from '../control/client.ts';
import type { Method, Methods } from '../control/message.ts';
import { requireSameVersion } from '../state/same-version.ts';
import { stateRoot } from '../state/state-dir.ts';
import type { Attachment } from '../state/attachment.ts';
import type { ClientKind } from './client-rules.ts';

/** What a client needs to reach the nodes of a cluster that replab has started. No output may show the password. */
export interface ClusterLogin {
  readonly name: string;
  readonly password: string;
}

/** The connection to a running cluster's supervisor, which probes the nodes and reports their status as snapshots. */
export interface ClusterConnection extends ClusterLogin, Disposable {
  readonly spec: ClusterSpec;
  /** The rules of its mode, and the access to its engine. */
  readonly kind: ClientKind;
  readonly dir: string;
  /** Only for a cluster that runs elsewhere. It contains logins, which no output may show. */
  readonly attached?: Attachment | undefined;
  /**
   * Identifies the cluster's present data. It changes with a `reset`, and differs for another cluster of the same name.
   */
  incarnation(): string;
  /** The incarnation of data from release 0.1.0, whose session tokens name none. */
  readonly unnamedIncarnation?: string | undefined;
  /** It ends the requests and the waits of this connection. */
  readonly signal?: AbortSignal | undefined;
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
  /** Returns the snapshot of the newest probe round at once. Rounds are 200 to 1,000 ms apart. */
  recentSnapshot(): Promise<Snapshot>;
  /** Tells the user why an operation waits. */
  readonly progress?: ((line: string) => void) | undefined;
  /** Tells the user that a result may not be the one that they meant. */
  readonly warn?: ((sentence: string) => void) | undefined;
  /** The `--timeout` of the command that has opened the connection. */
  readonly timeoutMs?: number | undefined;
  close(): void;
}

export interface OpenOptions {
  /** Null: the one cluster that is up. */
  readonly name: string | null;
  readonly signal?: AbortSignal | undefined;
  readonly root?: string;
  readonly progress?: ((line: string) => void) | undefined;
  readonly warn?: ((sentence: string) => void) | undefined;
  /** A supervisor that is silent for this time is `unresponsive`. It gets at most five seconds, and a server all. */
  readonly withinMs?: number | undefined;
}

/**
 * Connects to a cluster's supervisor. Throws ReplabError: `no-cluster`, `several-clusters` without a name;
 * `no-such-cluster`, `cluster-kept`, `supervisor-gone`, `unresponsive`, `runs-older` with one.
 */
export async function connectCluster(
  { name, signal, progress, warn, root = stateRoot(), withinMs }: OpenOptions,
  loadKind: (spec: ClusterSpec) => Promise<ClientKind>,
): Promise<ClusterConnection> {
  const { client, record, dir, password } = await attach(
    root,
    name ?? onlyCluster(root),
    Math.min(helloMs, withinMs ?? helloMs),
    signal,
  );
  const { spec } = record;
  let kind: ClientKind;
  try {
    requireSameVersion(record);
    kind = await loadKind(spec);
  } catch (error) {
    client.close();
    throw error;
  }

  const withSignal = signal === undefined ? {} : { signal };
  return {
    name: spec.name,
    password,
    spec,
    kind,
    dir,
    attached: record.attached,
    progress,
    warn,
    signal,
    timeoutMs: withinMs,
    unnamedIncarnation: record.unnamedLife,
    incarnation() {
      const now = readRecord(dir);
      return now.type === 'record' ? now.record.life : record.life;
    },
    request: (method, params, options = {}) => client.request(method, params, { ...withSignal, ...options }),
    freshSnapshot: () => client.request('snapshot', { fresh: true }, withSignal),
    recentSnapshot: () => client.request('snapshot', { fresh: false }, withSignal),
    close: () => client.close(),
    [Symbol.dispose]: () => client.close(),
  };
}
