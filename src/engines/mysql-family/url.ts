/**
 * Turns a MySQL or MariaDB URL into the servers to connect to, as MySQL Shell does. `mysql://db/shop?ssl-mode=REQUIRED` gives the
 * user root at db:3306, with TLS and the password of MYSQL_PWD. Without `ssl-mode`, TLS is used if the server has it.
 */
import { readSchemeTls, tlsParameters } from '../../cluster/servers/urls/scheme-tls.ts';
import { chooseValue, findSetting } from '../../cluster/servers/urls/setting.ts';
import {
  readPort,
  refuseOtherParameters,
  UrlError,
  type UrlReader,
} from '../../cluster/servers/urls/url-parts.ts';

/** Translates the parameters and values of MySQL's clients into those of libpq, which replab takes for all engines. */
const tlsNames: Readonly<Record<string, string>> = {
  'ssl-mode': 'sslmode',
  'ssl-ca': 'sslrootcert',
  'ssl-cert': 'sslcert',
  'ssl-key': 'sslkey',
};
const tlsModes: Readonly<Record<string, string>> = {
  disabled: 'disable',
  preferred: 'prefer',
  required: 'require',
  verify_ca: 'verify-ca',
  verify_identity: 'verify-full',
};

export const readMysqlUrl: UrlReader = (url, { env }) => {
  // The URLs of applications often have `charset`. replab always reads in utf8mb4.
  refuseOtherParameters(url.parameters.keys(), [...Object.keys(tlsNames), ...tlsParameters, 'charset']);
  const parameters = new Map([...url.parameters].map(([name, value]) => [tlsNames[name] ?? name, value]));
  const given = chooseValue(
    findSetting(Object.fromEntries(parameters), 'sslmode'),
    Object.entries(tlsModes).flat(),
  );
  const mode = tlsModes[given ?? ''] ?? given ?? (parameters.has('sslrootcert') ? 'verify-ca' : 'prefer');
  // `prefer` is read as `require`, and marked as optional below.
  parameters.set('sslmode', mode === 'prefer' ? 'require' : mode);
  const secure = readSchemeTls({ ...url, parameters }, false);

  const password = url.password || env['MYSQL_PWD'] || null;
  return url.hosts.map(({ host: named, port }) => {
    const host = named || '127.0.0.1';
    // mysql2 compares the certificate only with a name.
    if (mode === 'verify-full' && /^[\d.]+$|:/.test(host))
      throw new UrlError(
        'has ssl-mode=VERIFY_IDENTITY, which needs the name of the host, and not its address',
      );
    const { tls } = secure(host);
    const endpoint = {
      host,
      port: readPort(port, 3306),
      user: url.user || 'root',
      password,
      database: url.path || null,
      tls: tls && mode === 'prefer' ? { ...tls, optional: 'prefer' as const } : tls,
    };
    return {
      endpoint,
      fallbacks: [],
      ...(password !== null && !url.password && { hint: 'the password is from MYSQL_PWD' }),
    };
  });
};
