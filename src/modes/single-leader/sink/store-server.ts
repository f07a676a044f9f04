import type { Endpoint } from '../../../cluster/state/attachment.ts';
import { describeServerError, logInAt } from '../../../cluster/servers/urls/log-in.ts';
import { readServerUrl } from '../../../engines/server-urls.ts';
import type { UrlServer } from '../../../cluster/servers/urls/url-parts.ts';
import { storeFailure } from './store.ts';

export interface StoreServer<C> {
  readonly connection: C;
  /** Runs one request in the time that a store has. After a failure, the connection is closed. */
  ask<T>(request: (connection: C) => Promise<T>): Promise<T>;
}

export async function listStoreServers(target: string): Promise<readonly UrlServer[]> {
  return (await readServerUrl(target, 'The URL', { command: 'sink', env: process.env })).servers;
}

export async function connectStore<C extends { close(): void }>(
  target: string,
  server: UrlServer,
  withinMs: number,
  open: (endpoint: Endpoint, signal: AbortSignal) => Promise<C>,
): Promise<StoreServer<C>> {
  const ended = new AbortController();
  const limit = async <T>(work: Promise<T>): Promise<T> => {
    const timer = setTimeout(() => ended.abort(), withinMs);
    try {
      return await work;
    } catch (error) {
      const why = ended.signal.aborted
        ? 'the server did not answer in time'
        : describeServerError(error, server);
      ended.abort();
      throw storeFailure(target, why);
    } finally {
      clearTimeout(timer);
    }
  };
  const connection = await limit(logInAt(server, (endpoint) => open(endpoint, ended.signal)));
  ended.signal.addEventListener('abort', () => connection.close());
  return { connection, ask: (request) => limit(request(connection)) };
}
