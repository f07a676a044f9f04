/**
 * Turns an endpoint of etcdctl into the servers to connect to, with the ETCDCTL_* variables for TLS and the login.
 * `https://db:2379` uses TLS. A plain `db:2379` uses it only if a variable asks for it, as ETCDCTL_CACERT does.
 */
import { readSchemeTls, tlsParameters } from '../../cluster/servers/urls/scheme-tls.ts';
import { findSetting } from '../../cluster/servers/urls/setting.ts';
import {
  readPort,
  refuseOtherParameters,
  splitAtFirst,
  UrlError,
  type UrlParts,
  type UrlReader,
} from '../../cluster/servers/urls/url-parts.ts';

export const readEtcdUrl: UrlReader = (url, { env }) => {
  refuseOtherParameters(url.parameters.keys(), tlsParameters);
  const skipsCheck = /^(?:1|t|true)$/i.test(env['ETCDCTL_INSECURE_SKIP_TLS_VERIFY'] ?? '');
  const files = {
    sslrootcert: findSetting(env, 'ETCDCTL_CACERT'),
    sslcert: findSetting(env, 'ETCDCTL_CERT'),
    sslkey: findSetting(env, 'ETCDCTL_KEY'),
  };
  const variablesAskForTls =
    skipsCheck ||
    Object.values(files).some(Boolean) ||
    /^(?:0|f|false)$/i.test(env['ETCDCTL_INSECURE_TRANSPORT'] ?? '');
  const isSecure = url.scheme === '' ? variablesAskForTls : url.scheme.endsWith('s');
  const sslmode = isSecure && skipsCheck ? { value: 'require', from: 'sslmode' } : undefined;
  const secure = readSchemeTls(url, isSecure, { ...files, sslmode });

  return url.hosts.map(({ host, port }) => {
    if (host === '') throw new UrlError('names no host');
    const location = { host, port: readPort(port, 2379), database: null, ...secure(host) };
    return {
      endpoint: { ...location, ...readLogin(url, env) },
      // etcdctl also goes on if the server wants no login.
      fallbacks: [
        { after: /authentication is not enabled/, endpoint: { ...location, user: null, password: null } },
      ],
      ...(!url.password && {
        hint: 'without a password in the URL, ETCDCTL_USER and ETCDCTL_PASSWORD count',
      }),
    };
  });
};

function readLogin(url: UrlParts, env: NodeJS.ProcessEnv): Record<'user' | 'password', string | null> {
  if (url.password) return { user: url.user || null, password: url.password };
  const userVariable = env['ETCDCTL_USER'] ?? '';
  const passwordVariable = env['ETCDCTL_PASSWORD'];
  // ETCDCTL_USER is NAME:PASSWORD. If the password has its own variable, the name may contain a colon.
  const [name, password] = passwordVariable
    ? [userVariable, passwordVariable]
    : splitAtFirst(userVariable, ':');
  const user = url.user || name || null;
  // The password of the variables does not belong to another user whom the URL names.
  return { user, password: user !== null && (name === '' || name === user) ? password : null };
}
