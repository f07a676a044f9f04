import type { NodeView } from '../../../model/snapshot.ts';
import { readRecord } from '../../control/cluster-record.ts';
import { recordOrThrow } from '../../control/attach.ts';
import { ReplabError } from '../../control/errors.ts';
import { stateRoot } from '../../control/state-dir.ts';
import { findRealEngine } from '../../engines/engines.ts';
import type { Driver } from '../../engines/real/driver.ts';
import { buildEndpoint } from '../../engines/real/login.ts';
import type { Endpoint } from '../../engines/real/real-engine.ts';
import type { ClusterConnection } from '../cluster-connection.ts';
import type { ClientTarget } from '../cluster-view.ts';
import { formatServerAddress, hideLogin } from '../../engines/attached/attachment.ts';

export type EngineCluster = Pick<ClusterConnection, 'name' | 'dir' | 'spec'>;

/** No fault of the proxy affects a direct connection, so only a paused or overloaded server takes longer. */
const directMs = 10_000;

export function isOnRealEngine({ engine }: { readonly engine: string }): boolean {
  return findRealEngine(engine) !== null;
}

/** The login for a server of the cluster. All clients get it here. */
export function findClientEndpoint(
  { name, dir, spec }: EngineCluster,
  { node, address }: ClientTarget,
): Endpoint {
  const record = recordOrThrow(readRecord(dir), name, stateRoot());
  const server = record.attached?.servers[node];
  if (server === undefined) return buildEndpoint(findRealEngine(spec.engine)!, record, address);
  if (address === formatServerAddress(server)) return server;
  return { ...server, host: '127.0.0.1', port: Number(address.split(':').at(-1)) };
}

export async function openDriverAt(
  cluster: EngineCluster,
  target: ClientTarget,
  signal: AbortSignal,
): Promise<Driver> {
  const engine = findRealEngine(cluster.spec.engine)!;
  const open = await engine.loadDriver();
  const endpoint = findClientEndpoint(cluster, target);
  return await open(endpoint, signal).catch((error: unknown) => {
    if (!(error instanceof Error) || engine.isLoginRefusal?.(error) !== true) throw error;
    const detail = `${engine.title} answers: ${hideLogin(error.message, endpoint)}`;
    throw new ReplabError('login-refused', { cluster: cluster.name, node: target.node, detail });
  });
}

/** Uses a connection of its own for at most `withinMs`. The result is a word if the server gave no answer. */
export async function tryDriver<T>(
  cluster: EngineCluster,
  { withinMs, ...target }: ClientTarget & { readonly withinMs: number },
  use: (driver: Driver) => Promise<T>,
): Promise<{ readonly answer: T } | 'silent' | 'down'> {
  // The time to load the client library must not count as the silence of a server.
  await findRealEngine(cluster.spec.engine)!.loadDriver();
  const signal = AbortSignal.timeout(Math.max(1, Math.ceil(withinMs)));
  let driver: Driver | undefined;
  try {
    driver = await openDriverAt(cluster, target, signal);
    signal.addEventListener('abort', () => driver?.close());
    signal.throwIfAborted();
    return { answer: await use(driver) };
  } catch (error) {
    if (error instanceof ReplabError) throw error;
    return signal.aborted ? 'silent' : 'down';
  } finally {
    driver?.close();
    driver = undefined;
  }
}

/** Looks at a server past the proxy. Throws `node-down` or `node-silent`. */
export async function askDirectly<T>(
  cluster: EngineCluster,
  { id, state, address }: NodeView,
  use: (driver: Driver) => Promise<T>,
): Promise<T> {
  const facts = { cluster: cluster.name, node: id, state };
  if (state === 'paused') throw new ReplabError('node-silent', facts);
  if (address.direct === null) throw new ReplabError('node-down', facts);
  const done = await tryDriver(cluster, { node: id, address: address.direct, withinMs: directMs }, use);
  if (typeof done !== 'string') return done.answer;
  throw new ReplabError(done === 'silent' ? 'node-silent' : 'node-down', facts);
}

/** Throws `unsupported` on a real engine. `what`: the feature, as the subject of a sentence. */
export function requireBuiltInNodes(
  { name, spec }: Pick<ClusterConnection, 'name' | 'spec'>,
  what: string,
  advice = 'Start a cluster without `--engine`: `replab up -c built-in`.',
): void {
  const engine = findRealEngine(spec.engine);
  if (engine === null) return;
  const detail = `${what} needs the built-in nodes, and ${name} runs ${engine.title}`;
  throw new ReplabError('unsupported', { cluster: name, detail, advice });
}
