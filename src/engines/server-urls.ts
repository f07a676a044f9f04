import { maxNodes } from '../model/spec.ts';
import { usageError } from '../cluster/control/errors/errors.ts';
import { readServerUrl, type EngineServers } from '../cluster/servers/urls/read-url.ts';
import { formatServerAddress } from '../cluster/servers/attached/attachment.ts';

/** Reads URLs that commas or white space separate. Each host of a URL is a server. */
export async function parseServerUrls(text: string, env: NodeJS.ProcessEnv): Promise<EngineServers> {
  const urls = text.split(/,(?=[a-z]+:\/\/|\s|$)|\s+/i).filter((url) => url !== '');
  const read: EngineServers[] = [];
  for (const [i, url] of urls.slice(0, maxNodes + 1).entries())
    read.push(await readServerUrl(url, `URL ${i + 1}`, { command: 'attach', env }));
  const [first] = read;
  if (first === undefined)
    throw refuse('Name the URL of each server, as an argument, with --from or in REPLAB_ATTACH');
  const other = read.find(({ engine }) => engine !== first.engine);
  if (other !== undefined)
    throw refuse(
      `The URLs name ${first.engine.title} and ${other.engine.title}, but a cluster has one engine`,
    );
  const servers = read.flatMap((one) => one.servers);
  if (servers.length > maxNodes) throw refuse(`A cluster has 1 to ${maxNodes} nodes`);
  if (servers.some(({ endpoint }) => /^[/@]/.test(endpoint.host)))
    throw refuse('A URL means a Unix socket, but `attach` needs TCP. Name a host, such as localhost');
  const addresses = servers.map(({ endpoint }) => formatServerAddress(endpoint));
  const twice = addresses.find((address, i) => addresses.indexOf(address) !== i);
  if (twice !== undefined) throw refuse(`Two URLs name ${twice}`);
  return { engine: first.engine, servers };
}

function refuse(sentence: string): Error {
  return usageError('attach', `${sentence}.`);
}
