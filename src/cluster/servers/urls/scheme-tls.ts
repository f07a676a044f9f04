/**
 * Reads the TLS settings of a URL whose scheme asks for TLS, as `rediss://` does. The parameter `sslmode` overrides the default:
 *
 *     redis://host                       no TLS
 *     rediss://host                      TLS; the certificate and its host name are verified
 *     rediss://host?sslmode=require      TLS; the certificate is verified only if the URL has `sslrootcert`
 */
import type { Endpoint } from '../../state/attachment.ts';
import { chooseValue, findSetting, type Setting } from './setting.ts';
import { readTlsFiles } from './tls-files.ts';
import { UrlError, type UrlParts } from './url-parts.ts';

/** redis-cli and etcdctl have options for these. replab takes them in the URL, under the names of PostgreSQL. */
export const tlsParameters: readonly string[] = [
  'sslmode',
  'sslrootcert',
  'sslcert',
  'sslkey',
  'sslpassword',
];

/** Returns a function that gives the settings for one host. `defaults`: for parameters that the URL lacks. */
export function readSchemeTls(
  { scheme, parameters }: UrlParts,
  isSecure: boolean,
  defaults: Readonly<Record<string, Setting | undefined>> = {},
): (host: string) => Pick<Endpoint, 'tls'> {
  const find = (name: string) => findSetting(Object.fromEntries(parameters), name) ?? defaults[name];
  const modes = ['disable', 'require', 'verify-ca', 'verify-full'];
  const mode = chooseValue(find('sslmode'), modes) ?? (isSecure ? 'verify-full' : 'disable');
  if (mode === 'disable') {
    if (isSecure) throw new UrlError(`asks for TLS with ${scheme}://, and for none with sslmode=disable`);
    const unused = tlsParameters.slice(1).find((name) => parameters.has(name));
    if (unused !== undefined)
      throw new UrlError(`has ${unused}, but ${scheme}:// has no TLS. Use ${scheme}s://`);
    return () => ({});
  }

  const ca = find('sslrootcert');
  const cert = find('sslcert');
  const key = find('sslkey');
  if (mode === 'verify-ca' && !ca) throw new UrlError('has sslmode=verify-ca, which needs sslrootcert=FILE');
  if (key && !cert) throw new UrlError(`has a key (${key.from}), but no certificate for it`);
  const files = readTlsFiles({ ca, cert, key, passphrase: find('sslpassword') });

  const verifies = mode !== 'require' || parameters.has('sslrootcert');
  const check = { verifies, ...(verifies && mode !== 'verify-full' && { takesAnyName: true }) };
  return (name) => ({ tls: { name, ...check, ...files } });
}
