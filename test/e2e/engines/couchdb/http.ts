/** An ordinary HTTP client of CouchDB, which shares no code with replab's driver. */
import { longLimitMs } from '../../../support/limits.ts';
import type { Shell } from '../../replab.ts';

export interface Answer<T> {
  readonly status: number;
  readonly body: T;
}

export type Http = <T>(method: string, path: string, body?: unknown, limitMs?: number) => Promise<Answer<T>>;

/** `words` are the arguments of `replab url`. */
export async function openHttp({ ok }: Shell, ...words: readonly string[]): Promise<Http> {
  const { origin, username, password } = new URL(await ok('url', ...words));
  const headers = {
    authorization: `Basic ${btoa(`${username}:${password}`)}`,
    'content-type': 'application/json',
  };
  return async <T>(
    method: string,
    path: string,
    body?: unknown,
    limitMs = longLimitMs,
  ): Promise<Answer<T>> => {
    const signal = AbortSignal.timeout(limitMs);
    const response = await fetch(origin + path, {
      method,
      headers,
      signal,
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
    return { status: response.status, body: (await response.json()) as T };
  };
}

/** The paths of the files in which a node keeps a database. A request to one of them involves no other node. */
export async function listShardPaths(http: Http, database: string): Promise<readonly string[]> {
  const { body: names } = await http<readonly string[]>('GET', '/_node/_local/_all_dbs');
  return names
    .filter((name) => name.split(/[/.]/)[2] === database)
    .map((name) => `/_node/_local/${encodeURIComponent(name)}`);
}
