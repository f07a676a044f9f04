/**
 * Starts the proxy, which carries all traffic of a cluster and applies the network faults. It runs in a worker thread, so
 * that the supervisor's probes and files do not delay it. Each method of `Proxy` is a request to that thread (`worker.ts`):
 *
 *     const ports = await proxy.open([{ from: 'n1', to: 'n2' }])    a link: the port at which n1 reaches n2
 *     await proxy.upstream('n2', portsOfN2)                         the link now leads to the process of n2
 *     await proxy.setFaults([cut])                                  its bytes now wait in the proxy
 */
import { Worker } from 'node:worker_threads';
import type { ActiveFault } from '../../faults/fault.ts';
import { unreachable } from '../../lib/assert.ts';
import type { RecordingTarget } from '../../node/process/recording/journal.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { GateRule, GateView } from '../../model/query-gate.ts';
import type { TracePage, TraceProgress } from '../../model/trace.ts';
import type { CommitNotice } from '../../wire/commit-watch.ts';
import type {
  EntranceRoute,
  FaultsSet,
  FromProxy,
  LostInFlight,
  OpenEntrance,
  OpenLink,
  ProxyCounters,
  ProxyMethod,
  ProxyMethods,
  UpstreamPorts,
} from './message.ts';
import { createProxyReads, type ProxyReads } from './read-check-host.ts';

/**
 * The handle on the proxy. The worker handles requests in the order in which they are made. After it has
 * ended, each request rejects.
 */
export interface Proxy {
  /**
   * Binds a listener for each link. Returns the ports on 127.0.0.1 by link name. When
   * clients have more than `maxClients` connections (default 10,000) on all links together, the quietest one is
   * closed. The first call sets this limit, and says where the proxy records.
   */
  open(
    links: readonly OpenLink[],
    maxClients?: number,
    recording?: RecordingTarget,
  ): Promise<Readonly<Record<string, number>>>;
  /**
   * Binds the entrances, the listeners of the cluster's addresses, and returns their ports. Each follows a route to a node.
   * A connection waits at most `waitMs` for a route. Then it gets an error if clients speak RESP (default), or a reset.
   */
  openEntrances(
    entrances: readonly OpenEntrance[],
    waitMs: number,
    speaksResp?: boolean,
  ): Promise<readonly number[]>;
  /**
   * Binds a hub, one address for all other nodes, for each service of a node. Returns the ports by service. A hub takes its
   * `wanted` port if that is free. `closeLinks` closes them.
   */
  openHubs(
    node: NodeId,
    services: readonly string[],
    options?: Omit<ProxyMethods['openHubs']['params'], 'node' | 'services'>,
  ): Promise<Readonly<Record<string, number>>>;
  /** Tells the hubs the processes of a node, so that they recognize its calls. Descendants count too. Null: none. */
  identify(node: NodeId, pids: number | readonly number[] | null): Promise<void>;
  /** Sets where each entrance leads. */
  route(routes: readonly EntranceRoute[]): Promise<void>;
  /** Sets where `node` listens from now on. Null: the node is down, and the proxy refuses new connections to it. */
  upstream(node: NodeId, ports: UpstreamPorts | null): Promise<void>;
  /** Replaces the faults in force by these, in one step for all links. Open connections follow too. */
  setFaults(faults: readonly ActiveFault[]): Promise<FaultsSet>;
  /** Call this when a node's machine has died. Drops what the node had sent and resets its connections, held or not. */
  discard(node: NodeId): Promise<LostInFlight>;
  /** Closes all links from and to a node that was removed, and frees their ports. */
  closeLinks(node: NodeId): Promise<void>;
  counters(): Promise<ProxyCounters>;
  /** The query gate stops chosen requests for `drill`. Null ends its work. */
  setGate(rule: GateRule | null): Promise<void>;
  viewGate(): Promise<GateView>;
  /** The trace lists the statements and commits of all clients for `sweep`. */
  switchTrace(isOn: boolean): Promise<void>;
  readTrace(): Promise<TracePage>;
  viewTrace(): Promise<TraceProgress>;
  readonly reads: ProxyReads;
  /**
   * A notice reports traffic that the proxy cannot parse, or a fired trap (a fault that waits for a commit). It comes
   * before the reply to any request that shows its effect.
   */
  onNotice(listener: (notice: CommitNotice) => void): void;
  /** Resets all connections, frees the ports and ends the worker. A second call does nothing more. */
  close(): Promise<void>;
  /** Resolves when the worker and its links have ended: to null after `close`, else to the reason. */
  readonly ended: Promise<Error | null>;
}

interface Pending {
  readonly resolve: (result: never) => void;
  readonly reject: (error: Error) => void;
}

/** Starts the worker thread, and rejects if it cannot load. Tests pass another `workerUrl`. */
export async function startProxy({
  workerUrl = defaultWorkerUrl(),
}: { readonly workerUrl?: URL } = {}): Promise<Proxy> {
  // Empty `execArgv`: Node itself strips the types. A loader of the parent (tsx, vitest) would slow the start from 60 to 500 ms.
  const worker = new Worker(workerUrl, { name: 'proxy', execArgv: [] });
  const pending = new Map<number, Pending>();
  const ready = Promise.withResolvers<null>();
  const ended = Promise.withResolvers<Error | null>();
  let cause: Error | null = null;
  let endError: Error | null = null;
  let closing: Promise<void> | null = null;
  let lastId = 0;

  worker.on('message', (message: FromProxy) => settle(message, pending, ready.resolve));
  worker.on('error', (error) => {
    cause = error instanceof Error ? error : new Error(String(error));
  });
  worker.on('exit', (code) => {
    const why = cause?.message ?? (closing === null ? `exit code ${code}` : 'it was closed');
    endError = new Error(`the proxy has ended: ${why}`, { cause });
    for (const { reject } of pending.values()) reject(endError);
    ready.reject(endError);
    ended.resolve(closing !== null && cause === null ? null : endError);
  });

  const request = async <M extends ProxyMethod>(
    method: M,
    params: ProxyMethods[M]['params'],
  ): Promise<ProxyMethods[M]['result']> => {
    if (endError !== null) throw endError;
    const { promise, resolve, reject } = Promise.withResolvers<ProxyMethods[M]['result']>();
    lastId += 1;
    pending.set(lastId, { resolve, reject });
    worker.postMessage({ id: lastId, method, params });
    return promise;
  };

  await ready.promise;
  return {
    open: (links, maxClients = 10_000, recording) => request('open', { links, maxClients, recording }),
    openEntrances: (entrances, waitMs, speaksResp = true) =>
      request('openEntrances', { entrances, waitMs, speaksResp }),
    openHubs: (node, services, options) => request('openHubs', { node, services, ...options }),
    identify: async (node, pids) => void (await request('identify', { node, pids: [pids ?? []].flat() })),
    route: async (routes) => void (await request('route', routes)),
    upstream: async (node, ports) => void (await request('upstream', { node, ports })),
    setFaults: (faults) => request('setFaults', faults),
    discard: (node) => request('discard', node),
    closeLinks: async (node) => void (await request('closeLinks', node)),
    counters: () => request('counters', null),
    setGate: async (rule) => void (await request('setGate', rule)),
    viewGate: () => request('viewGate', null),
    switchTrace: async (isOn) => void (await request('switchTrace', isOn)),
    readTrace: () => request('readTrace', null),
    viewTrace: () => request('viewTrace', null),
    reads: createProxyReads(worker, request),
    onNotice(listener) {
      worker.on('message', (message: FromProxy) => message.type === 'notice' && listener(message.notice));
    },
    close() {
      closing ??= end(() => request('close', null), worker);
      return closing;
    },
    ended: ended.promise,
  };
}

async function end(close: () => Promise<null>, worker: Worker): Promise<void> {
  // This fails if the worker has already ended by itself. `ended` then says why.
  await close().catch(() => {});
  await worker.terminate();
}

function settle(message: FromProxy, pending: Map<number, Pending>, ready: (value: null) => void): void {
  if (message.type === 'ready') return ready(null);
  if (message.type === 'notice' || message.type === 'suspect') return;
  const waiting = pending.get(message.id);
  pending.delete(message.id);
  switch (message.type) {
    case 'result':
      return waiting?.resolve(message.result as never);
    case 'error':
      return waiting?.reject(message.error);
    default:
      return unreachable(message);
  }
}

/** The worker's file is `proxy.cjs` in the bundle, and `worker.ts` in the source. */
function defaultWorkerUrl(): URL {
  return new URL(import.meta.url.endsWith('.ts') ? './worker.ts' : './proxy.cjs', import.meta.url);
}
