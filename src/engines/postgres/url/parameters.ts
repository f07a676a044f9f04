/**
 * Collects the connection parameters of libpq from a URL, the service file and the environment. Each value remembers where
 * it is from, for error messages: without a user in the URL, `PGUSER=ann` gives `user: { value: 'ann', from: 'PGUSER' }`.
 */
import { parse } from 'pg-connection-string';
import { readService } from './files.ts';
import { chooseValue, findSetting, type Setting } from '../../../cluster/servers/urls/setting.ts';
import {
  refuseOtherParameters,
  UrlError,
  type UrlContext,
  type UrlParts,
} from '../../../cluster/servers/urls/url-parts.ts';

/** The parameters of libpq that replab knows, each with its variable. */
const variables = {
  host: 'PGHOST',
  hostaddr: 'PGHOSTADDR',
  port: 'PGPORT',
  dbname: 'PGDATABASE',
  user: 'PGUSER',
  password: 'PGPASSWORD',
  passfile: 'PGPASSFILE',
  service: 'PGSERVICE',
  options: 'PGOPTIONS',
  application_name: 'PGAPPNAME',
  fallback_application_name: null,
  connect_timeout: 'PGCONNECT_TIMEOUT',
  keepalives: null,
  keepalives_idle: null,
  target_session_attrs: 'PGTARGETSESSIONATTRS',
  load_balance_hosts: 'PGLOADBALANCEHOSTS',
  channel_binding: 'PGCHANNELBINDING',
  require_auth: 'PGREQUIREAUTH',
  ssl: null,
  requiressl: 'PGREQUIRESSL',
  sslmode: 'PGSSLMODE',
  sslnegotiation: 'PGSSLNEGOTIATION',
  sslrootcert: 'PGSSLROOTCERT',
  sslcrl: 'PGSSLCRL',
  sslcrldir: 'PGSSLCRLDIR',
  sslcert: 'PGSSLCERT',
  sslkey: 'PGSSLKEY',
  sslpassword: null,
  sslcertmode: 'PGSSLCERTMODE',
  sslsni: 'PGSSLSNI',
  sslcompression: null,
  ssl_min_protocol_version: 'PGSSLMINPROTOCOLVERSION',
  ssl_max_protocol_version: 'PGSSLMAXPROTOCOLVERSION',
  gssencmode: 'PGGSSENCMODE',
  min_protocol_version: 'PGMINPROTOCOLVERSION',
  max_protocol_version: null,
  replication: null,
  // Its variable describes the terminal of psql, and not the connection.
  client_encoding: null,
} as const;

export type PgParameter = keyof typeof variables;
export type PgParameters = Readonly<Partial<Record<PgParameter, Setting>>>;

/** For these parameters, replab takes only the values that allow what it does anyway. */
const fixed: readonly (readonly [PgParameter, readonly string[]])[] = [
  ['gssencmode', ['disable', 'prefer']],
  ['sslsni', ['1']],
  ['sslcompression', ['0']],
  ['min_protocol_version', ['3.0']],
  ['max_protocol_version', ['3.0', '3.2', 'latest']],
  ['replication', ['false', 'off', 'no', '0']],
  ['client_encoding', ['UTF8', 'UTF-8', 'unicode', 'auto']],
];

/** Node.js cannot set these. `sink` accepts them, because its time limit for each reply does their job. */
const tcpTimers = ['keepalives_interval', 'keepalives_count', 'tcp_user_timeout'];

/** As in libpq, the URL comes first, then its service, and then the variables. */
export function collectPgParameters(url: UrlParts, { env, command }: UrlContext): PgParameters {
  const known = [...Object.keys(variables), ...(command === 'sink' ? tcpTimers : [])];
  refuseOtherParameters(url.parameters.keys(), known);
  const fromUrl = readUrlParameters(url);
  const service = findSetting(fromUrl, 'service') ?? findSetting(env, variables.service);
  const fromService = service === undefined ? {} : readService(service, env);
  refuseOtherParameters(Object.keys(fromService), known);
  const parameters: PgParameters = Object.fromEntries(
    Object.entries(variables).map(([name, variable]) => [
      name,
      findSetting(fromUrl, name) ??
        findSetting(fromService, name) ??
        (variable === null ? undefined : findSetting(env, variable)),
    ]),
  );
  for (const [name, values] of fixed) chooseValue(parameters[name], values);
  if (parameters.sslcrldir)
    throw new UrlError(
      `has ${parameters.sslcrldir.from}, which replab cannot follow. Name one file with sslcrl`,
    );
  return parameters;
}

/**
 * The library pg-connection-string gets neither the hosts nor the parameters of TLS. It takes only one host. It would also
 * read the TLS files itself, without a size limit, and take `sslrootcert=system` for a file name.
 */
function readUrlParameters({
  user,
  password,
  hosts,
  path,
  parameters,
}: UrlParts): Readonly<Record<string, unknown>> {
  const { tls = [], others = [] } = Object.groupBy(parameters, ([name]) =>
    name.startsWith('ssl') ? 'tls' : 'others',
  );
  const login = [user, password ?? ''].map(encodeURIComponent).join(':');
  const parsed = parse(`postgres://${login}@/?${new URLSearchParams(others).toString()}`);
  return {
    dbname: path,
    ...parsed,
    host: parsed.host || hosts.map(({ host }) => host).join(),
    port: parsed.port || hosts.map(({ port }) => port).join(),
    ...((parameters.get('ssl') === 'true' || parameters.get('requiressl') === '1') && { sslmode: 'require' }),
    ...Object.fromEntries(tls),
  };
}
