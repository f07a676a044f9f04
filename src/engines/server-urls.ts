/**
 * Reads the URLs of a user's own database servers, for `attach` and `sink`. The scheme chooses the engine, whose reader then
 * follows the rules of that database's client. `postgres://a/shop,postgres://b/shop` gives PostgreSQL and two servers.
 */
import { maxNodes } from '../model/spec.ts';
import { usageError } from '../cluster/control/errors/errors.ts';
import { formatServerAddress } from '../model/address.ts';
import { databases } from './engines.ts';
import type { ServerEngine } from '../cluster/servers/server-engine.ts';
import { splitUrl, UrlError, type UrlContext, type UrlServer } from '../cluster/servers/urls/url-parts.ts';

/** Reads URLs that commas or white space separate. Each host of a URL is a server. */
export async function parseServerUrls(text: string, env: NodeJS.ProcessEnv): Promise<EngineServers> {
  const urls = text.split(/,(?=[a-z]+:\/\/|\s|$)|\s+/i).filter((url) => url !== '');
  const parsed: EngineServers[] = [];
  for (const [i, url] of urls.slice(0, maxNodes + 1).entries())
    parsed.push(await readServerUrl(url, `URL ${i + 1}`, { command: 'attach', env }));

  const [first] = parsed;
  if (first === undefined)
    throw refuse('Name the URL of each server, as an argument, with --from or in REPLAB_ATTACH');
  const other = parsed.find(({ engine }) => engine !== first.engine);
  if (other !== undefined)
    throw refuse(
      `The URLs name ${first.engine.title} and ${other.engine.title}, but a cluster has one engine`,
    );

  const servers = parsed.flatMap((url) => url.servers);
  if (servers.length > maxNodes) throw refuse(`A cluster has 1 to ${maxNodes} nodes`);
  if (servers.some(({ endpoint }) => /^[/@]/.test(endpoint.host)))
    throw refuse('A URL means a Unix socket, but `attach` needs TCP. Name a host, such as localhost');
  const addresses = servers.map(({ endpoint }) => formatServerAddress(endpoint));
  const twice = addresses.find((address, i) => addresses.indexOf(address) !== i);
  if (twice !== undefined) throw refuse(`Two URLs name ${twice}`);
  return { engine: first.engine, servers };
}

/** Asks the servers if their scheme fits several engines, as `mysql://` does. If none replies, a later step reports why. */
export async function identifyEngine(
  { engine, servers }: EngineServers,
  signal: AbortSignal,
): Promise<ServerEngine> {
  const { attaching } = engine;
  if (attaching?.identifyServer === undefined) return engine;
  const answered = new AbortController();
  const limit = AbortSignal.any([signal, answered.signal]);
  const name = await Promise.any(
    servers.map(({ endpoint }) => attaching.identifyServer!(endpoint, limit)),
  ).catch(() => null);
  answered.abort();
  return databases.find((database) => database.name === name) ?? engine;
}

function refuse(sentence: string): Error {
  return usageError('attach', `${sentence}.`);
}

interface EngineServers {
  readonly engine: ServerEngine;
  readonly servers: readonly UrlServer[];
}

/** Reads a URL as the client of its database does. An error calls it `name`, because the URL may have a password. */
export async function readServerUrl(text: string, name: string, context: UrlContext): Promise<EngineServers> {
  try {
    const engine = findUrlEngine(text);
    const read = await engine.attaching!.loadUrlReader();
    return { engine, servers: read(splitUrl(text), context) };
  } catch (error) {
    throw error instanceof UrlError ? usageError(context.command, `${name} ${error.message}.`) : error;
  }
}

function findUrlEngine(text: string): ServerEngine {
  // HOST:PORT without a scheme means etcd, because only etcdctl takes that form.
  const scheme = /^[^/@=]+:\d+$/.test(text) ? 'etcd' : (/^(\w+):\/\//.exec(text)?.[1]?.toLowerCase() ?? '');
  const engine = databases.find(({ schemes }) => schemes.includes(scheme));
  if (engine?.attaching !== undefined) return engine;
  if (engine !== undefined) throw new UrlError(`names ${engine.title}, which replab cannot attach`);
  const known = databases.flatMap(({ attaching, schemes }) => (attaching === undefined ? [] : schemes));
  throw new UrlError(`begins with none of ${[...new Set(known)].map((name) => `${name}://`).join(', ')}`);
}
