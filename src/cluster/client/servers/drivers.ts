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

/** A caller without a `--timeout`, such as a load, gets its default. */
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
  const late = new AbortController();
  const abortAfter = (ms: number) =>
    setTimeout(() => late.abort(), Math.min(Math.max(1, ms), longestTimerMs));
  const [loginTimer, timer] = [abortAfter(loginMs), abortAfter(withinMs)];
  const ended = signal === undefined ? late.signal : AbortSignal.any([late.signal, signal]);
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

/** Looks at a server past the proxy. Throws `node-down`, `node-silent` or `login-refused`. */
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
  const over = new AbortController();
  const signal = AbortSignal.any([over.signal, ...(patience.signal ? [patience.signal] : [])]);
  const limits = { withinMs: patience.withinMs, loginMs: patience.withinMs * loginShare, signal };
  // A server that is paused during a long read must not use up the time for the others.
  const pause = awaitPause(cluster, id, signal).finally(() => over.abort());
  const target = { node: id, address: address.direct, ...limits };
  const done = await tryDriver(engine, cluster, target, use).finally(() => over.abort());
  if ('answer' in done) return done.answer;
  throw new ReplabError(done.code, { ...facts, ...((await pause) ? { state: 'paused' } : done.facts) });
}

/** Resolves with false when the signal aborts. Most reads end before the first question to the supervisor. */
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
