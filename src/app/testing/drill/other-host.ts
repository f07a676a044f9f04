/**
 * A connection string can name more hosts than the one after its `//`, and drivers disagree on which one counts. A drill
 * writes to its database, so it refuses each of these, although its first host is a loopback address:
 *
 *     sqlserver://localhost:1433;failoverPartner=db2      a parameter whose name says that its value is a host
 *     redis://localhost:6379/0;redis://192.0.2.1:6379     an address anywhere else
 *     postgres://localhost:5432;x@db2/shop                a URL parser takes all before the @ for the login
 */
import { isIPv4 } from 'node:net';
import { tryOr } from '../../../lib/try-or.ts';

/** With these parameters, a client ignores the host or the port before them. */
const redirection = /^(?:host|hostaddr|port|servername|portnumber|(?:unix)?socket(?:path)?)$/;
/** The last word of a name says what its value is: `proxyHost` is a host, and `serverTimezone` is none. */
const hostParameter =
  /^(?!.*(?:ssl|tls|krb|kerberos)).*(?:host|server|addr|address|partner|endpoint|node|socket)(?:name|e?s)?$/;
/** These end as the name of a host does, or have an address for a value, but no client connects to it. */
const harmlessParameter =
  /^(?:local|bind)\w*addr|^loadbalance|^(?:vhost|virtualhost|informixserver)$|(?:spn|attributes|storeurl)$/;
/** The value of such a parameter is free text, even if it looks like an address. */
const textParameter = /(?:user|uid|pass|password|pwd|secret|token|name|version|tags)$/;
/** Such a value selects a behaviour, as in `trustServer=true` or Oracle's `server=dedicated`. */
const switchValue = /^(?:true|false|yes|no|on|off|dedicated|shared|pooled|\d?)$/i;

/** What can only be a host: an IP address, a name with a dot or after an @ or a comma that has a port, and the host of a URL. */
const hostInText =
  /(?<![\w.-])(?:\d+(?:\.\d+){3}(?![\w.])|\[[\da-f]*:[\da-f:.]+\]|(?:[\w-]+\.[\w.-]+|(?<=[@,])[\w-]+)(?=:\d+\b)|(?<=:\/\/)[\w.-]+)/gi;
/** Logins in which some driver finds a server. */
const serversInLogin = [
  // `db#@` or `db:5432#@`: a URL parser ends the host at the #. Oracle's user `c##app` is meant for other drivers.
  /(?:^|@)[\w.-]+(?::\d*)?#(?!#)/,
  // `db,@` or `app:pw@db,app:pw@`: a list of hosts.
  /^[\w.-]+,|@[\w.-]+(?::\d+)?,|^[\w-]+:\d+,[\w.-]+:\d/,
  // `db.example.com:5432;x@`: what can only be an address, before a delimiter.
  /(?:^|@)(?:[\d.]{7,}(?::\d+)?|(?:[\w-]+\.[\w.-]+|\[[\da-f:]+\]):\d+)[#;,\\]/i,
  // `app:pw@db.example.com:5432@`: libpq ends the login at its first @.
  /@[\w-]+\.[\w.-]+:\d+$/,
];
/** The drivers of these schemes, and of an address without one, take `;name=value` after the port, so an @ in such a value ends no login. */
const semicolonScheme = /sqlserver|mssql|^jdbc:(?!mysql|mariadb)|^$/i;

/** `host` is as in a URL, so an IPv6 address has brackets. */
export function isLoopback(host: string): boolean {
  return /^(?:localhost|\[::1\])$/i.test(host) || (isIPv4(host) && host.startsWith('127.'));
}

/** Whether a driver could find another server in `SCHEME://LOGIN@HOST:PORT` + `rest`. An absent part is empty. */
export function namesOtherHost(scheme: string, login: string, rest: string): boolean {
  if (serversInLogin.some((pattern) => pattern.test(login))) return true;

  // A URL parser reads up to the first slash, and takes what follows the last @ for the host.
  const afterLogin = /^[^/]*(@[^/]*)/.exec(rest)?.[1];
  if (afterLogin !== undefined && hasOtherAddress(afterLogin.split(/[?&;]/)[0]!)) return true;
  // That host may be a plain name, if the @ is in no parameter that the driver knows as one.
  if (/^;[^/?=]*@/.test(rest)) return true;
  if (/^;[^/?]*@/.test(rest) && !semicolonScheme.test(scheme)) return true;
  if (/^\?[^/]*@/.test(rest) && login === '' && /^postgres/i.test(scheme)) return true;

  return rest.split(/[?&;]/).some(leadsElsewhere);
}

/** `part` is a parameter, or the path. */
function leadsElsewhere(part: string): boolean {
  const decoded = tryOr(() => decodeURIComponent(part), part);
  const [, typedName = '', value = ''] = /^([\w .-]+)=(.*)/s.exec(decoded) ?? [];
  const name = typedName.toLowerCase().replaceAll(/[^a-z]/g, '');

  if (redirection.test(name)) return true;
  if (harmlessParameter.test(name)) return false;
  if (hostParameter.test(name)) return !switchValue.test(value) && !isLoopback(value.replace(/:\d+$/, ''));
  return !textParameter.test(name) && hasOtherAddress(decoded);
}

function hasOtherAddress(text: string): boolean {
  return (text.match(hostInText) ?? []).some((host) => !isLoopback(host));
}
