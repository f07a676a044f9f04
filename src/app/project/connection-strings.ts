/**
 * A driver takes its connection string in one form, so replab has to give the cluster's address in the form of the user's own:
 *
 *     mysql2://localhost/shop                      the scheme mysql2://
 *     u:p@tcp(db:3306)/shop?parseTime=true         the format go, and the parameter parseTime=true
 *     pgsql:host=localhost;dbname=shop             the format of PDO, which replab cannot write
 *
 * A connection string is a secret. Only its scheme and its harmless parameters get into a result.
 */
import { hasSql } from '../../cluster/servers/engine-lists.ts';
import type { EngineRow } from '../../engines/engine-row.ts';

export interface UrlForm {
  /** Absent for a URL. `env` has no keyword for the format `foreign`. */
  readonly format?: 'jdbc' | 'go' | 'foreign';
  /** Such as `mysql2://`. Absent if the cluster's own scheme will do. */
  readonly scheme?: string | undefined;
  /** Each as `name=value`. They configure the client, and so suit the cluster too. */
  readonly parameters?: readonly string[];
  /** The names of the other parameters, which may hold a login, or describe the user's own server. */
  readonly droppedParameters?: readonly string[];
}

/**
 * `postgresql` for `jdbc:postgresql://…`, `postgresql+psycopg` for SQLAlchemy, and `pgsql` for PDO's `pgsql:host=…`.
 * Only the first word counts, because a commit message in the environment of a CI job may mention a URL.
 */
export function readScheme(value: string): string | null {
  return /^\S*?\b([a-z][\w+]{0,30}):(?:\/\/|host=|dbname=)/i.exec(value)?.[1]?.toLowerCase() ?? null;
}

export function isSchemeOf(scheme: string, engine: EngineRow): boolean {
  return scheme.split('+').some((word) => engine.variables.words.includes(word));
}

/** Null unless the value itself shows that it is a connection string for such a database. */
export function readUrlForm(value: string, engine: EngineRow): UrlForm | null {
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
  const keywords = value.split(/\s+/).filter((word) => !/^(?:host|port|user|password|dbname)=/.test(word));
  return sortParameters(keywords);
}

function readSchemeForm(scheme: string, value: string, engine: EngineRow): UrlForm {
  if (!value.toLowerCase().includes(`${scheme}://`)) return { format: 'foreign' };
  const parameters = readParameters(value);
  if (!hasSql(engine)) return parameters;
  if (value.startsWith('jdbc:')) return { format: 'jdbc', scheme: `${scheme}://`, ...parameters };
  if (value.startsWith('r2dbc:'))
    return { scheme: `r2dbc:${value.startsWith('r2dbc:pool:') ? 'pool:' : ''}${scheme}://`, ...parameters };

  // A scheme such as `mysql2://` selects the driver. One such as `prisma+postgres://` selects a hosted service.
  const selectsDriver = value.startsWith(`${scheme}://`) && isSchemeOf(scheme.split('+')[0]!, engine);
  const isUsual = !selectsDriver || scheme === engine.database!.schemes[0];
  return isUsual ? parameters : { scheme: `${scheme}://`, ...parameters };
}

/** A password may contain a question mark, so the query begins after the last `@`. */
export function readParameters(url: string): UrlForm {
  const afterLogin = url.slice(url.lastIndexOf('@') + 1);
  const query = /\?([^#]*)/.exec(afterLogin)?.[1] ?? '';
  // In `${DATABASE_URL:-mysql://db/shop?charset=utf8}`, the brace belongs to the reference.
  return sortParameters((url.startsWith('${') ? query.replace(/\}$/, '') : query).split('&'));
}

/** These describe the user's server or login. The cluster has its own, and no TLS. */
const serverParameter = /ssl|tls|host|port|sock|user|pass|pwd|secret|token|key|auth|name$|^db|^database/i;
/** A switch, a count or a duration, which is no secret. */
const settingValue = /^(?:true|false|\d{1,6}(?:ms|s|m)?)$/i;
/** These take a word, which is no secret either. */
const wordParameter = /schema|search_?path|charset|encoding|collation|^loc$|time_?zone|^serverVersion$/i;
/** A parameter that turns TLS off asks for what the cluster does anyway. */
const withoutTls = /^(?:ssl_?mode|ssl|tls|useSSL)=(?:disabled?|false|prefer(?:red)?)$/i;

function sortParameters(all: readonly string[]): UrlForm {
  const parameters: string[] = [];
  const droppedParameters: string[] = [];
  for (const parameter of all) {
    const [, name, value = ''] = /^([\w.-]{1,60})=(.*)$/s.exec(parameter) ?? [];
    if (name === undefined) continue;
    const isWord = wordParameter.test(name) && /^[\w.,%+/-]{1,60}$/.test(value);
    const isSetting = !serverParameter.test(name) && settingValue.test(value);
    if (isWord || isSetting || withoutTls.test(parameter)) parameters.push(parameter);
    else droppedParameters.push(name);
  }
  return { parameters, droppedParameters };
}
