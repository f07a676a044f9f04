import { usageError } from '../../control/errors.ts';
import { realEngines } from '../engines.ts';
import type { Endpoint, RealEngine } from '../real/real-engine.ts';
import { formatServerAddress } from './attachment.ts';

/** The values of `sslmode`: whether the certificate is verified; null: there is no TLS. */
const sslModes: Readonly<Record<string, boolean | null>> = {
  disable: null,
  require: false,
  'verify-full': true,
};

export interface ServerUrls {
  readonly engine: RealEngine;
  readonly endpoints: readonly Endpoint[];
}

/** Reads URLs that commas or white space separate. An error names a URL by its number, because it may have a password. */
export function parseServerUrls(text: string): ServerUrls {
  const urls = text.split(/\s*,\s*(?=[a-z]+:\/\/)|\s+/).filter((url) => url !== '');
  const servers = urls.map((url, i) => parseServerUrl(url, `URL ${i + 1}`));
  const [first] = servers;
  if (first === undefined)
    throw refuse('Name the URL of each server, as an argument, with --from or in REPLAB_ATTACH');
  const other = servers.find(({ engine }) => engine !== first.engine);
  if (other !== undefined)
    throw refuse(
      `The URLs name ${first.engine.title} and ${other.engine.title}, but a cluster has one engine`,
    );
  const addresses = servers.map(({ endpoint }) => formatServerAddress(endpoint));
  const twice = addresses.find((address, i) => addresses.indexOf(address) !== i);
  if (twice !== undefined) throw refuse(`Two URLs name ${twice}`);
  return { engine: first.engine, endpoints: servers.map(({ endpoint }) => endpoint) };
}

function parseServerUrl(
  text: string,
  name: string,
): { readonly engine: RealEngine; readonly endpoint: Endpoint } {
  const url = URL.parse(text);
  if (url === null || !/^([\w.-]+|\[[\da-f:.]+\])$/i.test(url.hostname) || url.hash !== '')
    throw refuse(
      `${name} is not of the form SCHEME://USER:PASSWORD@HOST:PORT. Each server needs a URL of its own, and special characters in a password need percent-encoding`,
    );
  const scheme = url.protocol.slice(0, -1);
  const engines = realEngines.filter((one) => one.attaching !== undefined);
  const engine = engines.find(({ schemes }) => schemes.includes(scheme));
  if (engine === undefined)
    throw refuse(
      `${name} begins with none of ${engines.flatMap(({ schemes }) => schemes.map((one) => `${one}://`)).join(', ')}`,
    );
  const { usualPort, tlsSchemes } = engine.attaching!;
  const mode = url.searchParams.get('sslmode') ?? (tlsSchemes.includes(scheme) ? 'verify-full' : 'disable');
  if (!Object.hasOwn(sslModes, mode) || [...url.searchParams.keys()].some((key) => key !== 'sslmode'))
    throw refuse(
      `${name} has a parameter that replab does not follow. It knows sslmode=disable, require and verify-full`,
    );
  if (mode === 'disable' && tlsSchemes.includes(scheme))
    throw refuse(`${name} asks for TLS with ${scheme}://, and for none with sslmode=disable`);
  const decode = (part: string): string | null => {
    try {
      return part === '' ? null : decodeURIComponent(part);
    } catch {
      throw refuse(`${name} has a % that begins no code. Write the character itself as %25`);
    }
  };
  const host = url.hostname.replaceAll(/[[\]]/g, '');
  const verifies = sslModes[mode]!;
  // `URL` leaves out the ports 80 and 443 of http and https.
  const written = /:(80|443)(?:[/?]|$)/.exec(text.slice(text.lastIndexOf('@') + 1))?.[1];
  const endpoint = {
    host,
    port: Number(url.port || (written ?? usualPort)),
    user: decode(url.username),
    password: decode(url.password),
    database: decode(url.pathname.slice(1)),
    ...(verifies === null ? {} : { tls: { name: host, verifies } }),
  };
  return { engine, endpoint };
}

function refuse(sentence: string): Error {
  return usageError('attach', `${sentence}.`);
}
