/**
 * Splits the URL of a database into its parts, for each engine's reader of URLs. For example,
 * `postgres://ann:p#1@db1:5432,db2/shop?sslmode=require` has the user `ann`, the password `p#1`, two hosts, the path `shop` and
 * one parameter. The class `URL` cannot do that: it takes only one host, drops the ports 80 and 443, and ends a password at a #.
 */
import type { Endpoint } from '../../state/attachment.ts';

/** Its message continues a sentence that begins with the URL's name. It quotes no value of the URL: any may be a password. */
export class UrlError extends Error {}

/** A URL of a database, decoded. An empty text stands for a part that is absent. */
export interface UrlParts {
  /** In lower case. */
  readonly scheme: string;
  readonly user: string;
  /** Null if no colon follows the user. */
  readonly password: string | null;
  readonly hosts: readonly { readonly host: string; readonly port: string }[];
  readonly path: string;
  readonly parameters: ReadonlyMap<string, string>;
}

export interface UrlContext {
  readonly command: 'attach' | 'sink';
  readonly env: Readonly<Record<string, string | undefined>>;
}

/** One host of a URL. */
export interface UrlServer {
  readonly endpoint: Endpoint;
  /** Other logins that the URL allows. Each is tried if the code and message of the first login's error match `after`. */
  readonly fallbacks: readonly { readonly after: RegExp; readonly endpoint: Endpoint }[];
  /** A fact that may explain a refused login. */
  readonly hint?: string;
  /** PostgreSQL's `target_session_attrs`. */
  readonly wanted?: string;
}

export type UrlReader = (url: UrlParts, context: UrlContext) => readonly UrlServer[];

const hostAndPort = /^(?:\[([\da-f:.]+(?:%\w+)?)\]|([\w.%~-]*))(?::(\d*))?$/i;

export function splitUrl(text: string): UrlParts {
  const [, scheme = '', rest = text] = /^([a-z][a-z\d+.-]*):\/\/(.*)$/is.exec(text) ?? [];
  const at = findLoginEnd(rest, /^postgres/i.test(scheme));
  const [user, password] = splitAtFirst(rest.slice(0, Math.max(at, 0)), ':');
  const [location, query] = splitAtFirst(rest.slice(at + 1), '?');
  const [hosts, path] = splitAtFirst(location, '/');
  return {
    scheme: scheme.toLowerCase(),
    user: decode(user),
    password: password === null ? null : decode(password),
    hosts: hosts.split(',').map(readHost),
    path: decode(path ?? ''),
    parameters: new Map((query ?? '').split('&').filter(Boolean).map(readParameter)),
  };
}

export function splitAtFirst(text: string, sign: string): readonly [string, string | null] {
  const at = text.indexOf(sign);
  return at < 0 ? [text, null] : [text.slice(0, at), text.slice(at + 1)];
}

export function readPort(text: string, usual: number, from = 'a port'): number {
  if (text === '') return usual;
  if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= 65_535) return Number(text);
  throw new UrlError(`has ${from} that is not a number from 1 to 65535`);
}

export function refuseOtherParameters(names: Iterable<string>, known: readonly string[]): void {
  const other = [...names].find((name) => !known.includes(name));
  if (other !== undefined)
    throw new UrlError(
      `has the parameter ${other}, which replab cannot follow. \`replab help attaching\` lists those that it can`,
    );
}

/**
 * The index of the @ that ends the login; -1 if there is none. People forget to encode a /, a ? or an @ in a password, as
 * in `ann:a/b@host`. But the name of a database or a parameter may have an @ too, as in `ann@host/shop@2`.
 */
function findLoginEnd(rest: string, hasNameInPath: boolean): number {
  const [authority] = /^[^/?]*/.exec(rest)!;
  const beforeQuery = rest.split(/\?\w+=/, 1)[0]!;
  const inAuthority = authority.lastIndexOf('@');
  const lastBeforeQuery = beforeQuery.lastIndexOf('@');

  // If the text before the first / or ? does not end in hosts, that sign is a part of the password.
  const hosts = authority.slice(inAuthority + 1).split(',');
  if (!hosts.every((host) => hostAndPort.test(host)))
    return lastBeforeQuery < 0 ? rest.lastIndexOf('@') : lastBeforeQuery;

  // A later @ belongs to the name of the database, unless a port or a path follows it.
  const isInName = hasNameInPath && !/[:/]/.test(beforeQuery.slice(lastBeforeQuery + 1));
  return isInName ? inAuthority : lastBeforeQuery;
}

function readHost(text: string): UrlParts['hosts'][number] {
  const found = hostAndPort.exec(text);
  if (found === null)
    throw new UrlError(
      'is not of the form SCHEME://USER:PASSWORD@HOST:PORT. Special characters in a password need percent-encoding',
    );
  return { host: decode(found[1] ?? found[2]!), port: found[3] ?? '' };
}

function readParameter(text: string): readonly [string, string] {
  const [name, value] = splitAtFirst(text, '=');
  if (value === null) throw new UrlError('has a parameter that is not of the form NAME=VALUE');
  return [decode(name), decode(value)];
}

function decode(part: string): string {
  if (part.includes('%00')) throw new UrlError('has the code %00, which no part of a URL may contain');
  try {
    return decodeURIComponent(part);
  } catch {
    throw new UrlError('has a % that begins no code. Write the character itself as %25');
  }
}
