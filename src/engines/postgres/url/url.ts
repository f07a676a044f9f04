/**
 * Turns a PostgreSQL URL into the servers to connect to, for `attach` and `sink`. `postgres://ann@a,b:5433/shop` gives
 * a:5432 and b:5433, each with the password from the URL, PGPASSWORD or ~/.pgpass. If no user is named, a server may get
 * `fallbacks`: other logins to try after a refusal.
 */
import { randomInt } from 'node:crypto';
import { existsSync } from 'node:fs';
import { userInfo } from 'node:os';
import type { PgClientSettings } from '../../../cluster/state/attachment.ts';
import { findHomeFile, searchPasswordFile } from './files.ts';
import { collectPgParameters, type PgParameters } from './parameters.ts';
import { readPgTls } from './tls.ts';
import { chooseValue, type Setting } from '../../../cluster/servers/urls/setting.ts';
import {
  readPort,
  UrlError,
  type UrlContext,
  type UrlReader,
} from '../../../cluster/servers/urls/url-parts.ts';
import { tryOr } from '../../../lib/try-or.ts';

const sessionKinds = ['any', 'read-write', 'read-only', 'primary', 'standby', 'prefer-standby'];
const loginMethods = ['none', 'password', 'md5', 'scram-sha-256', 'gss', 'sspi', 'oauth'];
/** Each build of libpq has one of these as its default host. */
const socketDirs = ['/var/run/postgresql', '/run/postgresql', '/tmp'];
/** The SQLSTATEs for a refused login, also of PgBouncer, for a missing database, and for a missing right. */
const wrongUser = /^(?:28...|08P01|3D000|42501) /;

/** Reads a URL as psql does, with the variables and the files of that program. */
export const readPostgresUrl: UrlReader = (url, context) => {
  const parameters = collectPgParameters(url, context);
  const postgres = readSession(parameters);
  const wanted = chooseValue(parameters.target_session_attrs, sessionKinds) ?? 'any';
  const passwordFile = parameters.passfile ?? findHomeFile(context.env, '.pgpass');
  const servers = listHosts(parameters).map(({ host, name, port }) => {
    const tls = host.startsWith('/') ? null : readPgTls(parameters, context.env);
    const [first, ...others] = listUsers(parameters, context).map((user) => {
      const database = parameters.dbname?.value ?? user;
      const line = [socketDirs.includes(name) ? 'localhost' : name, String(port), database, user];
      const { password, ...hint } = parameters.password
        ? {
            password: parameters.password.value,
            ...(parameters.password.from === 'PGPASSWORD' && { hint: 'the password is from PGPASSWORD' }),
          }
        : searchPasswordFile(passwordFile, line);
      return {
        endpoint: { host, port, user, password, database, postgres, ...(tls && { tls: { ...tls, name } }) },
        ...hint,
      };
    });
    return { ...first!, wanted, fallbacks: others.map(({ endpoint }) => ({ after: wrongUser, endpoint })) };
  });

  const isRandom = chooseValue(parameters.load_balance_hosts, ['disable', 'random']) === 'random';
  const start = isRandom && context.command === 'sink' ? randomInt(servers.length) : 0;
  return [...servers.slice(start), ...servers.slice(0, start)];
};

function listHosts({ host, hostaddr, port }: PgParameters) {
  const split = (list?: Setting): readonly string[] => list?.value.split(',') ?? [];
  const [names, addresses, ports] = [split(host), split(hostaddr), split(port)];
  const length = names.length || addresses.length || 1;
  if (hostaddr && addresses.length !== length)
    throw new UrlError(`needs one value of ${hostaddr.from} for each host`);
  if (ports.length > 1 && ports.length !== length) throw new UrlError('needs one port, or one for each host');
  return Array.from({ length }, (_, i) => {
    const number = readPort(ports[i] ?? ports[0] ?? '', 5432, `a ${port?.from}`);
    const name =
      names[i] ||
      addresses[i] ||
      (socketDirs.find((dir) => existsSync(`${dir}/.s.PGSQL.${number}`)) ?? '/tmp');
    return { host: addresses[i] || name, name, port: number };
  });
}

/** The default of psql is the name of the account. `attach` tries `postgres` first, which may read the replication status. */
function listUsers({ user }: PgParameters, { command }: UrlContext): readonly string[] {
  if (user) return [user.value];
  // In a container, the account may have no name.
  return tryOr(
    () => [...new Set([...(command === 'attach' ? ['postgres'] : []), userInfo().username])],
    ['postgres'],
  );
}

function readSession(parameters: PgParameters): PgClientSettings {
  const { options, require_auth: methods } = parameters;
  const name = parameters.application_name ?? parameters.fallback_application_name;
  const connectMs = 1000 * readInteger(parameters.connect_timeout, 0);
  const keepAliveMs = 1000 * readInteger(parameters.keepalives_idle, 0);
  return {
    channelBinding: chooseValue(parameters.channel_binding, ['disable', 'prefer', 'require']) ?? 'prefer',
    ...(options && { options: options.value }),
    ...(name && { applicationName: name.value }),
    ...(methods && { methods: readMethods(methods) }),
    ...(connectMs > 0 && { connectMs }),
    ...(readInteger(parameters.keepalives, 1) !== 0 && { keepAliveMs }),
  };
}

/** `require_auth` lists the allowed methods (`md5,password`), or the forbidden ones (`!md5,!password`). */
function readMethods({ value, from }: Setting): readonly string[] {
  const sign = value.startsWith('!') ? '!' : '';
  const choices = loginMethods.map((method) => sign + method);
  const named = new Set(value.split(',').map((word) => chooseValue({ value: word, from }, choices)));
  return loginMethods.filter((method) => named.has(sign + method) === (sign === ''));
}

function readInteger(setting: Setting | undefined, usual: number): number {
  if (setting === undefined) return usual;
  if (/^\s*[+-]?\d{1,6}\s*$/.test(setting.value)) return Math.max(0, Number(setting.value));
  throw new UrlError(`has a value of ${setting.from} that is not a whole number below one million`);
}
