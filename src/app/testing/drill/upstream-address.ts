/**
 * Reads the value of `--upstream`. Many connection strings are no valid URLs, so this only finds the host and the port, and
 * keeps the rest as it is:
 *
 *     postgres://app:pw@localhost:5432/shop          postgres://app:pw@localhost:PROXY/shop
 *     sqlserver://127.0.0.1:1433;password=pw         sqlserver://127.0.0.1:PROXY;password=pw
 *     127.0.0.1:1433                                 127.0.0.1:PROXY
 *
 * No error quotes a part of the value, because a password with a wrong character can be mistaken for any part.
 */
import { usageError, type ReplabError } from '../../../cluster/control/errors/errors.ts';
import { tryOr } from '../../../lib/try-or.ts';
import { findPasswords, hidePasswords } from '../../../lib/url-password.ts';
import { isLoopback, namesOtherHost } from './other-host.ts';

export interface UpstreamAddress {
  /** `localhost`, or a loopback address without brackets. */
  readonly host: string;
  readonly port: number;
  /** `host:port`, as results show it. */
  readonly label: string;
  /** Null for `HOST:PORT`. */
  readonly scheme: string | null;
  /** The decoded parts of the login. One that the value lacks is empty. */
  readonly login: Readonly<Record<'user' | 'password' | 'database', string>>;
  /** The environment variable that held the value. */
  readonly variable: string | null;
  /** Says what replab has added to the URL. */
  readonly notice: string | null;
  /** A certificate may be for `localhost`, so the program keeps that name. */
  readonly proxyHost: string;
  /** The value, with the proxy in place of the server. */
  throughProxy(port: number): string;
  /** Hides the password in the user's commands and their output, also where it stands without its URL. */
  readonly hidePassword: (text: string) => string;
  /** Hides the passwords of all URLs in a report. It spares replab's own words, even one that is also the password. */
  readonly hideInReport: (text: string) => string;
}

const addressPattern =
  /^(?:(?<scheme>[a-z][\w+.:-]*):\/\/(?:(?<userInfo>[^/?]*)@)??)?(?<host>\[[\da-f:]+\]|[\w.-]+)(?::(?<port>\d+))?(?<rest>[/?;].*)?$/i;
const commonPassword =
  /^(?:admin|example|guest|local|mongo|mysql|pass|password|postgres|redis|replab|root|secret|test|user)$/;
const hiddenPassword = '…';
const examples = 'such as postgres://app@127.0.0.1:5432/shop or 127.0.0.1:1433';

/** `given` is the address, or the name of a variable of `env` that has it. Throws `usage`. */
export function readUpstream(given: string, env: NodeJS.ProcessEnv): UpstreamAddress {
  const variable = /^\$?\{?([a-z_]\w*)\}?$/i.exec(given)?.[1] ?? null;
  const value = (variable === null ? given : (env[variable] ?? '')).trim();
  if (variable !== null && value === '')
    throw refuse(
      `needs an address, ${examples}. It can also name a variable, but the environment has no ${variable}.`,
    );

  const fields = addressPattern.exec(value)?.groups;
  if (fields === undefined || /^\d+$/.test(value)) throw refuse(explainMismatch(value));
  const { scheme = null, userInfo, host = '', port = '', rest = '' } = fields;
  if (!isLoopback(host) || scheme?.endsWith('+srv') === true)
    throw refuse(
      'takes only a loopback address, such as 127.0.0.1 or localhost, because the probes write to that database. Publish the port of a container there.',
    );
  if (!(Number(port) >= 1 && Number(port) <= 65_535))
    throw refuse(`needs the port of the server, ${examples}.`);
  if (namesOtherHost(scheme ?? '', userInfo ?? '', rest))
    throw refuse(
      'names another host, port or socket, which would bypass the proxy. Remove it. If it is a part of the login, percent-encode its punctuation.',
    );

  const [user = '', password = ''] = (userInfo ?? '').split(/:(.*)/);
  const passwords = findPasswords(value).map((found) => found.password);
  if (passwords.includes(hiddenPassword))
    throw refuse(
      `has ${hiddenPassword} in place of its password. Put the password back, or name a variable.`,
    );

  const database = /^\/([^?;]*)/.exec(rest)?.[1] ?? '';
  const needsDirect = scheme === 'mongodb' && !/[?&]directConnection=/i.test(rest);
  const start = scheme === null ? '' : `${scheme}://${userInfo === undefined ? '' : `${userInfo}@`}`;
  const end = needsDirect ? addParameter(rest, 'directConnection=true') : rest;
  const proxyHost = host.toLowerCase() === 'localhost' ? 'localhost' : '127.0.0.1';
  // A login without a colon may be a password, as it is for Redis.
  const publicWords = [scheme ?? '', database, password === '' ? '' : user];
  const secrets = passwords.filter((one) => isSecretAnywhere(one, publicWords));
  return {
    host: host.toLowerCase().replaceAll(/[[\]]/g, ''),
    port: Number(port),
    label: `${host}:${port}`,
    scheme,
    login: { user: decode(user), password: decode(password), database: decode(database) },
    variable,
    notice: needsDirect
      ? 'replab adds directConnection=true to the URL, or the driver would move to the address that the server announces.'
      : null,
    proxyHost,
    throughProxy: (proxyPort) => `${start}${proxyHost}:${proxyPort}${end}`,
    hidePassword: (text) => hidePasswords(text, { sources: [value], secrets, onlyKnown: true }),
    hideInReport: (text) => hidePasswords(text, { sources: [value] }),
  };
}

function explainMismatch(value: string): string {
  return /:\d+,/.test(value)
    ? 'takes one server, and no list of hosts.'
    : `needs a URL or HOST:PORT, ${examples}. In a password, write / as %2F and ? as %3F.`;
}

function refuse(predicate: string): ReplabError {
  return usageError('drill', `--upstream ${predicate}`);
}

function addParameter(rest: string, parameter: string): string {
  return rest.includes('?') ? `${rest}&${parameter}` : `${rest || '/'}?${parameter}`;
}

function decode(part: string): string {
  return tryOr(() => decodeURIComponent(part), part);
}

/**
 * A program may print its password without the URL, so it is hidden wherever it stands. The exceptions would garble the
 * output: a password that is short, common, or among the `publicWords` of the URL.
 */
function isSecretAnywhere(password: string, publicWords: readonly string[]): boolean {
  return password.length >= 4 && !commonPassword.test(password) && !publicWords.includes(password);
}
