/**
 * A driver takes its connection string in one form, so replab has to give the cluster's address in the form of the user's own:
 *
 *     mysql2://localhost/shop                      the scheme mysql2://
 *     u:p@tcp(db:3306)/shop?parseTime=true         the format go, and the parameter parseTime=true
 *     pgsql:host=localhost;dbname=shop             the format of PDO, which replab cannot write
 *
 * A connection string is a secret. Only its scheme and its harmless parameters get into a result.
 */
import { hasSql } from '../../../../cluster/servers/engine-lists.ts';
import type { EngineDescriptor } from '../../../../engines/engine-descriptor.ts';

export interface UrlForm {
  /** Absent for a URL. `env` has no keyword for the format `foreign`. */
  readonly format?: 'jdbc' | 'go' | 'foreign';
  /** Such as `mysql2://`. Absent if the cluster's own scheme will do. */
  readonly scheme?: string | undefined;
  /** Each as `name=value`. They configure the client, and so suit the cluster too. */
  readonly parameters?: readonly string[];
  /** The names of the other parameters, which may hold a login, or describe the user's own server. */
  readonly droppedParameters?: readonly string[];
  /** It chooses another database of Redis than 0, which the cluster's URL has. */
  readonly hasDatabaseNumber?: boolean;
}

/**
 * `postgresql` for `jdbc:postgresql://…`, `postgresql+psycopg` for SQLAlchemy, and `pgsql` for PDO's `pgsql:host=…`.
 * Only the first word counts, because a commit message in the environment of a CI job may mention a URL.
 */
export function readScheme(value: string): string | null {
  return /^\S*?\b([a-z][\w+]{0,30}):(?:\/\/|host=|dbname=)/i.exec(value)?.[1]?.toLowerCase() ?? null;
}

export function isSchemeOf(scheme: string, engine: EngineDescriptor): boolean {
  return scheme.split('+').some((word) => engine.variables.words.includes(word));
}

/** Null unless the value itself shows that it is a connection string for such a database. */
export function readUrlForm(value: string, engine: EngineDescriptor): UrlForm | null {
  const scheme = readScheme(value);
  if (scheme !== null) return isSchemeOf(scheme, engine) ? readSchemeForm(scheme, value, engine) : null;

  if (/^\S*@tcp\(/.test(value))
    return engine.urlForms?.hasGoForm === true ? { format: 'go', ...readParameters(value) } : null;

  const hasKeywords =
    /^\w+(?: id)?=/i.test(value) &&
    /\b(?:host|server)=/i.test(value) &&
    /\b(?:dbname|database)=/i.test(value);
  if (!hasKeywords || !hasSql(engine)) return null;
  // ADO.NET separates its keywords by semicolons, and takes no URL. libpq has spaces, and takes a URL too.
  if (value.includes(';')) return { format: 'foreign' };
  const keywords = value
    .replaceAll(/'[^']*'/g, '')
    .split(/\s+/)
    .filter((word) => !/^(?:host|port|user|password|dbname)=/.test(word));
  return sortParameters(keywords);
}

function readSchemeForm(scheme: string, value: string, engine: EngineDescriptor): UrlForm {
  if (!value.toLowerCase().includes(`${scheme}://`)) return { format: 'foreign' };
  const parameters = readParameters(value);
  if (!hasSql(engine)) return { ...parameters, hasDatabaseNumber: /\/[1-9]\d*(?:\?|$)/.test(value) };
  if (value.startsWith('jdbc:')) return { format: 'jdbc', scheme: `${scheme}://`, ...parameters };
  if (value.startsWith('r2dbc:'))
    return { scheme: `r2dbc:${value.startsWith('r2dbc:pool:') ? 'pool:' : ''}${scheme}://`, ...parameters };

  // A scheme such as `mysql2://` selects the driver. One such as `prisma+postgres://` selects a hosted service.
  const selectsDriver = value.startsWith(`${scheme}://`) && isSchemeOf(scheme.split('+')[0]!, engine);
  const isUsual = !selectsDriver || scheme === engine.database!.schemes[0];
  return isUsual ? parameters : { scheme: `${scheme}://`, ...parameters };
}

/** The login ends before the first `?`, or there is none. Otherwise that `?` may be a part of the password. */
const hasPlainLogin = /^(?:jdbc:|[^?@]*@[^?]*\/|[\w+:]+:\/\/[\w.-]*(?::\d+)?\/)/;

/** Cuts off a login whose password may have a `?`. */
export function dropOddLogin(url: string): string {
  return hasPlainLogin.test(url) ? url : url.slice(url.lastIndexOf('@') + 1);
}

export function readParameters(url: string): UrlForm {
  const query = /\?([^#]*)/.exec(dropOddLogin(url))?.[1] ?? '';
  // In a default such as `${DATABASE_URL:-mysql://db/shop?charset=utf8}`, the brace belongs to the reference.
  return sortParameters(query.replace(/\}{1,9}$/, '').split('&'));
}

/** The kinds of parameters that only configure the client, and whose values are no secret. Any other is dropped. */
const harmlessParameters: Readonly<Record<string, RegExp>> = {
  // The cluster has no TLS, and a follower cannot create a database.
  switch: /^(?!.*(?:ssl|tls|create))\w+=(?:true|false)$/i,
  noTls: /^(?:ssl-?mode=disabled?|(?:tls|useSSL)=false)$/i,
  countOrDuration:
    /^\w*(?:timeout|limit|size|pool|conns?|retr|keepalive|max|min|interval|prepare)\w*=[\d.hms]{1,12}$/i,
  word: /^(?:(?:current)?schema|search_?path|charset|\w*(?:encoding|collation)|loc|(?:server)?timezone|serverVersion|stringtype|target_session_attrs)=[\w.,:%+/-]{1,60}$/i,
};

function sortParameters(all: readonly string[]): UrlForm {
  const parameters: string[] = [];
  const droppedParameters: string[] = [];
  for (const parameter of all) {
    const name = /^([\w.-]{1,60})=/.exec(parameter)?.[1];
    if (name === undefined) continue;
    if (Object.values(harmlessParameters).some((pattern) => pattern.test(parameter)))
      parameters.push(parameter);
    else droppedParameters.push(name);
  }
  return { parameters, droppedParameters };
}
