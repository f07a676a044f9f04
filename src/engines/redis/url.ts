/**
 * Turns a Redis URL into the servers to connect to, as `redis-cli -u` does. A server may get `fallbacks`: other logins to
 * try if the error matches `after`. For example, `redis://word@host` first tries `word` as a password, and then as a user.
 */
import { readSchemeTls, tlsParameters } from '../../cluster/servers/urls/scheme-tls.ts';
import {
  readPort,
  refuseOtherParameters,
  UrlError,
  type UrlParts,
  type UrlReader,
} from '../../cluster/servers/urls/url-parts.ts';

const needsNoPassword = /without any password configured|no password is set/;

export const readRedisUrl: UrlReader = (url, { env }) => {
  refuseOtherParameters(url.parameters.keys(), ['db', ...tlsParameters]);
  const secure = readSchemeTls(url, ['rediss', 'valkeys'].includes(url.scheme));
  const variables = url.scheme.startsWith('valkey')
    ? ['VALKEYCLI_AUTH', 'REDISCLI_AUTH']
    : ['REDISCLI_AUTH', 'VALKEYCLI_AUTH'];
  const variable = variables.find((name) => env[name]);
  const login = { user: url.user || null, password: url.password || (variable ? env[variable]! : null) };
  const hasUserOnly = url.user !== '' && url.password === null;

  return url.hosts.map(({ host: named, port }) => {
    const host = named || '127.0.0.1';
    const location = { host, port: readPort(port, 6379), database: readDatabase(url), ...secure(host) };
    const endpoint = { ...location, ...login };
    // redis-cli also goes on if the server wants no password.
    const anonymous = { after: needsNoPassword, endpoint: { ...location, user: null, password: null } };
    const hint = variable && !url.password ? { hint: `the password is from ${variable}` } : {};
    if (!hasUserOnly) return { endpoint, fallbacks: [anonymous], ...hint };
    // For redis-cli the word is a password. For client libraries and for replab 0.1, it is a user.
    return {
      endpoint: { ...location, user: null, password: url.user },
      fallbacks: [{ after: /password/, endpoint }, anonymous],
    };
  });
};

function readDatabase({ path, parameters }: UrlParts): string | null {
  const named = [path.replace(/\/$/, ''), parameters.get('db') ?? ''].filter(Boolean);
  if (!named.every((text) => /^\d{1,9}$/.test(text)))
    throw new UrlError('has a database that is not a number');
  if (new Set(named.map(Number)).size > 1)
    throw new UrlError('names one database in its path, and another with db');
  return named.length === 0 ? null : String(Number(named[0]));
}
