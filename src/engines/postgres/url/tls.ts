/**
 * Turns `sslmode` and the other TLS parameters of libpq into settings for Node.js. `sslmode=require` encrypts without a
 * check of the certificate, unless there is a root certificate. Only `verify-full` also checks the host name.
 */
import { existsSync } from 'node:fs';
import type { TlsSettings } from '../../../cluster/state/attachment.ts';
import { findHomeFile } from './files.ts';
import type { PgParameter, PgParameters } from './parameters.ts';
import { chooseValue, type Setting } from '../../../cluster/servers/urls/setting.ts';
import { readTlsFiles } from '../../../cluster/servers/urls/tls-files.ts';
import { UrlError } from '../../../cluster/servers/urls/url-parts.ts';

const modes = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'] as const;
const versions = ['TLSv1', 'TLSv1.1', 'TLSv1.2', 'TLSv1.3'] as const;

/** Null: no TLS. Only `verify-full` without a root certificate differs from libpq: it trusts the system, where libpq fails. */
export function readPgTls(
  parameters: PgParameters,
  env: NodeJS.ProcessEnv,
): Omit<TlsSettings, 'name'> | null {
  const mode = readMode(parameters);
  const isDirect = chooseValue(parameters.sslnegotiation, ['postgres', 'direct']) === 'direct';
  if (isDirect && modes.indexOf(mode) < modes.indexOf('require'))
    throw new UrlError(
      `has ${parameters.sslnegotiation!.from}=direct, which needs sslmode=require or stronger`,
    );
  if (mode === 'disable') return null;

  const files = readFiles(parameters, env, mode.startsWith('verify'));
  if (mode === 'verify-ca' && files.ca === undefined)
    throw new UrlError('has sslmode=verify-ca, which needs sslrootcert=FILE or ~/.postgresql/root.crt');
  const verifies = mode === 'verify-full' || files.ca !== undefined;
  const minVersion = chooseValue(parameters.ssl_min_protocol_version, versions);
  const maxVersion = chooseValue(parameters.ssl_max_protocol_version, versions);
  return {
    verifies,
    ...files,
    ...(verifies && mode !== 'verify-full' && { takesAnyName: true }),
    ...((mode === 'allow' || mode === 'prefer') && { optional: mode }),
    ...(isDirect && { isDirect }),
    ...(minVersion && { minVersion }),
    ...(maxVersion && { maxVersion }),
  };
}

function readMode({ sslmode, sslrootcert, ssl, requiressl }: PgParameters): (typeof modes)[number] {
  chooseValue(ssl, ['true']);
  const mode = chooseValue(sslmode, modes);
  if (sslrootcert?.value !== 'system') return mode ?? (requiressl?.value === '1' ? 'require' : 'prefer');
  if (mode === undefined || mode === 'verify-full') return 'verify-full';
  throw new UrlError(`has ${sslrootcert.from}=system, which needs sslmode=verify-full`);
}

function readFiles(
  parameters: PgParameters,
  env: NodeJS.ProcessEnv,
  mustVerify: boolean,
): Partial<TlsSettings> {
  // As in libpq, a missing file is skipped unless it is needed. But one that the URL names must exist, to catch typos.
  const find = (name: PgParameter, usual: string, isNeeded = false): Setting | undefined => {
    const file = parameters[name] ?? findHomeFile(env, `.postgresql/${usual}`);
    if (file === undefined) return undefined;
    const isFromUrl = file.from === name;
    return isNeeded || isFromUrl || existsSync(file.value) ? file : undefined;
  };
  const ca =
    parameters.sslrootcert?.value === 'system' ? undefined : find('sslrootcert', 'root.crt', mustVerify);
  const sendsCert = chooseValue(parameters.sslcertmode, ['allow', 'disable']) !== 'disable';
  return readTlsFiles({
    ca,
    crl: ca || mustVerify ? find('sslcrl', 'root.crl') : undefined,
    cert: sendsCert ? find('sslcert', 'postgresql.crt') : undefined,
    key: find('sslkey', 'postgresql.key', true),
    passphrase: parameters.sslpassword,
  });
}
