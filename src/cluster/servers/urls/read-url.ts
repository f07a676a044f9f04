import { usageError } from '../../control/errors/errors.ts';
import { realEngines } from '../../../engines/engines.ts';
import type { ServerEngine } from '../server-engine.ts';
import { splitUrl, UrlError, type UrlContext, type UrlServer } from './url-parts.ts';

export interface EngineServers {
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
  // Only etcdctl takes HOST:PORT.
  const scheme = /^[^/@=]+:\d+$/.test(text) ? 'etcd' : (/^(\w+):\/\//.exec(text)?.[1]?.toLowerCase() ?? '');
  const engine = realEngines.find(({ schemes }) => schemes.includes(scheme));
  if (engine?.attaching !== undefined) return engine;
  if (engine !== undefined) throw new UrlError(`names ${engine.title}, which replab cannot attach`);
  const known = realEngines.flatMap(({ attaching, schemes }) => (attaching === undefined ? [] : schemes));
  throw new UrlError(`begins with none of ${known.map((one) => `${one}://`).join(', ')}`);
}
