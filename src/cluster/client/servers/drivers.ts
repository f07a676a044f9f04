/**
 * Opens a driver (a connection by the engine's client library) to a database server of the cluster, with the right login.
 * `tryDriver` and `askDirectly` lend one for a limited time. They tell a server that refuses or drops the connection
 * (`node-down`) from one that does not respond in time (`node-silent`).
 */
import { assert } from '../../../lib/assert.ts';
import { longestTimerMs } from '../../../lib/duration.ts';
import type { NodeView } from '../../../model/snapshot.ts';
import { readRecord } from '../../state/cluster-record.ts';
import { recordOrThrow } from '../../state/attach.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import { stateRoot } from '../../state/state-dir.ts';
import type { Driver } from '../../servers/driver.ts';
import { buildEndpoint } from '../../servers/drivers/login.ts';
import type { ServerEngine } from '../../servers/server-engine.ts';
import type { Endpoint } from '../../state/attachment.ts';
import { quoteServerError } from '../../servers/drivers/server-error.ts';
import type { ClusterConnection } from '../cluster-connection.ts';
import type { ClientTarget } from '../cluster-view.ts';
import { formatServerAddress } from '../../../model/address.ts';
import { hideLogin } from '../../servers/attached/attachment.ts';
import type { Patience } from '../engine-access.ts';
import { pollUntil } from '../../os/poll.ts';
import type { NodeId } from '../../../replication/node-id.ts';

/** The time limit for a direct read. A caller without a `--timeout`, such as a load, gets that option's default. */
export function findPatience({ timeoutMs = 30_000 }: ClusterConnection): Patience {
  return { withinMs: timeoutMs };
}

/** A server that is gone must not use up the time for the others, so a login gets only this share of it. */
const loginShare = 1 / 3;

/** The login for a server of the cluster. All clients get it here. */
export function findDriverEndpoint(
  engine: ServerEngine,
  { name, dir }: ClusterConnection,
  { node, address, asApp }: ClientTarget,
): Endpoint {
  const record = recordOrThrow(readRecord(dir), name, stateRoot());
  const server = record.attached?.servers[node];
  if (server === undefined) return { ...buildEndpoint(engine, record, address), ...(asApp && { asApp }) };
  // An attached server is the user's own. It is reached at its real address, or else at a local port of the proxy.
  if (address === formatServerAddress(server)) return server;
  return { ...server, host: '127.0.0.1', port: Number(address.split(':').at(-1)) };
}

export async function openDriverAt(
  engine: ServerEngine,
  cluster: ClusterConnection,
  target: ClientTarget,
  signal: AbortSignal,
): Promise<Driver> {
  const open = await engine.loadDriver();
  const endpoint = findDriverEndpoint(engine, cluster, target);
  return await open(endpoint, signal).catch((error: unknown) => {
    if (!(error instanceof Error) || engine.isLoginRefusal?.(error) !== true) throw error;
    const detail = `${engine.title} answers: ${hideLogin(error.message, endpoint)}`;
    throw new ReplabError('login-refused', { cluster: cluster.name, node: target.node, detail });
  });
}

/** The reason why a server gave no result, as the code and the facts of an error. */
interface DriverFailure {
  readonly code: 'node-silent' | 'node-down';
  /** `isSlow`: the time ran out after the login. */
  readonly facts: { readonly serverError?: string; readonly isSlow?: true };
}

/** Uses a connection of its own for at most `withinMs`, of which the login may take `loginMs`. */
export async function tryDriver<T>(
  engine: ServerEngine,
  cluster: ClusterConnection,
  {
    withinMs,
    loginMs = withinMs,
    signal,
    ...target
  }: ClientTarget & Patience & { readonly loginMs?: number },
  use: (driver: Driver) => Promise<T>,
): Promise<{ readonly answer: T } | DriverFailure> {
  // The time to load the client library must not count as the silence of a server.
  await engine.loadDriver();

  const timeUp = new AbortController();
  const abortAfter = (ms: number) =>
    setTimeout(() => timeUp.abort(), Math.min(Math.max(1, ms), longestTimerMs));
  const loginTimer = abortAfter(loginMs);
  const timer = abortAfter(withinMs);
  const ended = signal === undefined ? timeUp.signal : AbortSignal.any([timeUp.signal, signal]);

  // Closing the driver makes its pending call throw.
  let driver: Driver | undefined;
  const close = (): void => driver?.close();
  ended.addEventListener('abort', close);
  try {
    driver = await openDriverAt(engine, cluster, target, ended);
    clearTimeout(loginTimer);
    ended.throwIfAborted();
    return { answer: await use(driver) };
  } catch (error) {
    if (error instanceof ReplabError) throw error;
    if (ended.aborted) return { code: 'node-silent', facts: driver === undefined ? {} : { isSlow: true } };
    const serverError = quoteServerError(error, findDriverEndpoint(engine, cluster, target));
    return { code: 'node-down', facts: serverError === null ? {} : { serverError } };
  } finally {
    clearTimeout(loginTimer);
    clearTimeout(timer);
    ended.removeEventListener('abort', close);
    close();
  }
}

/** Reads a server directly, so network faults do not matter. Throws `node-down`, `node-silent` or `login-refused`. */
export async function askDirectly<T>(
  engine: ServerEngine,
  cluster: ClusterConnection,
  { id, state, address }: NodeView,
  use: (driver: Driver) => Promise<T>,
  patience = findPatience(cluster),
): Promise<T> {
  const facts = { cluster: cluster.name, node: id, state };
  if (state === 'paused') throw new ReplabError('node-silent', facts);
  if (address.direct === null) throw new ReplabError('node-down', facts);

  // The read and the watch for a pause run side by side, and the first to end aborts the other.
  const finished = new AbortController();
  const signal = AbortSignal.any([finished.signal, ...(patience.signal ? [patience.signal] : [])]);
  const limits = { withinMs: patience.withinMs, loginMs: patience.withinMs * loginShare, signal };
  // A server that is paused during a long read must not use up the time for the others.
  const wasPaused = awaitPause(cluster, id, signal).finally(() => finished.abort());
  const target = { node: id, address: address.direct, ...limits };
  const done = await tryDriver(engine, cluster, target, use).finally(() => finished.abort());
  if ('answer' in done) return done.answer;
  throw new ReplabError(done.code, { ...facts, ...((await wasPaused) ? { state: 'paused' } : done.facts) });
}

/** True once the node is paused, and false when the signal aborts. It first asks after a second, when most reads have ended. */
function awaitPause(cluster: ClusterConnection, node: NodeId, signal: AbortSignal): Promise<boolean> {
  const isPaused = async (round: number): Promise<boolean> => {
    const snapshot =
      round === 1 ? null : await cluster.request('snapshot', { fresh: false }, { signal }).catch(() => null);
    return snapshot?.nodes.find(({ id }) => id === node)?.state === 'paused';
  };
  return pollUntil(isPaused, { pauseMs: 1000, signal }).catch(() => false);
}

/** `askDirectly` for the rules of a mode on servers, which do not know their engine. */
export function askServer<T>(
  cluster: ClusterConnection,
  view: NodeView,
  use: (driver: Driver) => Promise<T>,
  patience?: Patience,
): Promise<T> {
  const { access } = cluster.kind;
  assert(access.askDriver !== undefined, 'an engine that uses the rules for servers lends its driver');
  return access.askDriver(cluster, view, use, patience);
}
