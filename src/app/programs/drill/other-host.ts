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
const hostName =
  /^(?!.*(?:ssl|tls|krb|kerberos)).*(?:host|server|addr|address|partner|endpoint|node|socket)(?:name|e?s)?$/;
/** The value of such a parameter is free text, even if it looks like an address. */
const textName = /(?:user|uid|pass|password|pwd|secret|token|name|version|tags)$/;
const switchValue = /^(?:true|false|yes|no|on|off|\d?)$/i;

/** What can only be a host: an IP address, a name with a dot or after an @ or a comma that has a port, and the host of a URL. */
const address =
  /(?<![\w.-])(?:\d+(?:\.\d+){3}(?![\w.])|\[[\da-f]*:[\da-f:.]+\]|(?:[\w-]+\.[\w.-]+|(?<=[@,])[\w-]+)(?=:\d+\b)|(?<=:\/\/)[\w.-]+)/gi;
/** Some drivers end the host at one of these characters, or the login at its first @. They find a server in such a login. */
const serverInLogin =
  /(?:^|@)(?:[\d.]{7,}(?::\d+)?|(?:[\w-]+\.[\w.-]+|\[[\da-f:]+\]):\d+)[#;,\\]|(?:^|@)[\w-]+:\d+,[\w.-]+:\d/i;
/** The drivers of these schemes take `;name=value` after the port, so an @ in such a value ends no login. */
const semicolonScheme = /sqlserver|mssql|^jdbc:(?!mysql|mariadb)|^$/i;

/** `host` is as in a URL, so an IPv6 address has brackets. */
export function isLoopback(host: string): boolean {
  return /^(?:localhost|\[::1\])$/i.test(host) || (isIPv4(host) && host.startsWith('127.'));
}

/** Whether a driver could find another server in `SCHEME://LOGIN@HOST:PORT` + `rest`. An absent part is empty. */
export function namesOtherHost(scheme: string, login: string, rest: string): boolean {
  if (serverInLogin.test(login)) return true;

  // A URL parser reads up to the first slash, and takes what follows the last @ for the host.
  const afterLogin = /^[^/]*(@[^/]*)/.exec(rest)?.[1];
  if (afterLogin !== undefined && hasOtherAddress(afterLogin.split(/[?&;]/)[0]!)) return true;
  if (/^;[^/?=]*@/.test(rest)) return true;
  if (/^;[^/?]*@/.test(rest) && !semicolonScheme.test(scheme)) return true;

  return rest.split(/[?&;]/).some(leadsElsewhere);
}

/** `part` is a parameter, or the path. */
function leadsElsewhere(part: string): boolean {
  const decoded = tryOr(() => decodeURIComponent(part), part);
  const [, typedName = '', value = ''] = /^([\w .-]+)=(.*)/s.exec(decoded) ?? [];
  const name = typedName.toLowerCase().replaceAll(/[^a-z]/g, '');

  if (redirection.test(name)) return true;
  if (hostName.test(name)) return !switchValue.test(value) && !isLoopback(value.replace(/:\d+$/, ''));
  return !textName.test(name) && hasOtherAddress(decoded);
}

function hasOtherAddress(text: string): boolean {
  return (text.match(address) ?? []).some((host) => !isLoopback(host));
}
