/**
 * replab gives a program DATABASE_URL, but many programs read other variables, and would reach the user's own database.
 * This file picks those variables by their names and values, and says which entry of `env` points each at the cluster:
 *
 *     DB_HOST=localhost                        DB_HOST: host, and DB_PORT: port
 *     DB_PASSWORD=secret                       DB_PASSWORD: password, because DB_HOST is beside it
 *     STORE=postgresql+psycopg://localhost/a   STORE: postgresql+psycopg://
 *     MONGO_DB_HOST=localhost                  nothing
 *
 * Of a value, only its scheme gets into the result.
 */
import { hasSql } from '../../cluster/servers/engine-lists.ts';
import type { EngineRow } from '../../engines/engine-row.ts';
import { engines } from '../../engines/engines.ts';
import type { ProjectVariable } from './env-files.ts';

export interface EnvEntry {
  readonly name: string;
  /** The value for `env`, such as `leader` or `replicas,host`. */
  readonly which: string;
  readonly source: string;
  /** The variable now holds the address of a database. False for a part of the login, and for an empty value. */
  readonly hasAddress: boolean;
}

/** The words that stand for a database in the name of a variable or a directory, although replab cannot run it. */
export const foreignWords: readonly string[] =
  'cassandra clickhouse cockroach cockroachdb dynamo dynamodb elastic elasticsearch influx influxdb mongo mongodb mssql neo4j oracle sqlite sqlite3 sqlserver'.split(
    ' ',
  );
/** The servers that replab cannot run, as `--engine` or the name of an image may have them. `drill --upstream` takes each. */
export const foreignServers: readonly string[] = [
  ...foreignWords.filter((word) => !word.startsWith('sqlite')),
  ...'consul db2 foundationdb kafka memcached nats opensearch oracledb orientdb rabbitmq scylla scylladb tidb yugabyte'.split(
    ' ',
  ),
];
const sqlWords = ['db', 'database', 'datasource', 'sql', 'rds', 'typeorm'];

/** The last word of a name says which part of a connection the variable holds. */
const addressSuffixes: Readonly<Record<string, RegExp>> = {
  leader: /_*(?:url|uri|dsn|connection_?string)$/,
  'host:port': /_*addr(?:ess)?$/,
  host: /_*(?:host(?:name)?|server|endpoint)$/,
  socket: /_*(?:unix_?)?socket$/,
  port: /_*(?<!re|im|ex|sup|trans|pass)port$/,
};
/** The rest of a name after the prefix of an address. */
const loginSuffixes: Readonly<Record<string, RegExp>> = {
  user: /^_*user(?:_?name)?$/,
  password: /^_*(?:pass(?:word|wd)?|pwd)$/,
  database: /^_*(?:name|(?:db|database)(?:_?name)?)$/,
};
/** A suffix that is ignored, such as `_TEST` in `DB_HOST_TEST`. */
const qualifier = /_(?:test|dev|prod|local|read|write|replica|primary|master|r[ow]|\d)$/i;

const emptyConstant = '=';
export const guessedSource = 'a guess';

interface SplitName {
  /** `db` for `DB_HOST`. The variables of one connection share it. */
  readonly prefix: string;
  /** The part of an address that the name announces, such as `host`. */
  readonly part: string | null;
}

/** One entry for each name, also for those that replab sets anyway. Of several values, the first address counts. */
export function mapVariables(variables: readonly ProjectVariable[], engine: EngineRow): readonly EnvEntry[] {
  const entries = new Map<string, EnvEntry>();
  const add = (entry: EnvEntry): void => {
    if (entries.get(entry.name)?.hasAddress !== true) entries.set(entry.name, entry);
  };

  // A whole URL has the login in it. For a host, a port or a JDBC URL, the login is in other variables.
  const needingLogin = new Set<string>();
  for (const { name, value, source } of variables) {
    const which = chooseAddressForm(name, value, engine);
    if (which === null) continue;
    // `DB_URL=${DATABASE_URL}` follows a variable that is checked itself.
    const followsAnother = chooseAddressForm(/^\$\{?(\w+)\}?$/.exec(value)?.[1] ?? '', '', engine) !== null;
    // A port without a host usually only configures Compose.
    const hasAddress = value !== '' && !followsAnother && which !== 'port';
    add({ name, which, source, hasAddress });
    if (/^(?:host|port|jdbc)/.test(which)) needingLogin.add(splitName(name).prefix);
  }

  // Without its port, the program would look for replab's host at the usual port, where the user's own server listens.
  for (const host of Array.from(entries.values()).filter(({ which }) => which === 'host')) {
    const name = host.name.replace(/(?:HOST(?:NAME)?|SERVER|ENDPOINT)(?!.*(?:HOST|SERVER))/i, (word) =>
      word === word.toLowerCase() ? 'port' : 'PORT',
    );
    const port = variables.find((one) => one.name === name && one.value !== '');
    const source = port?.source ?? entries.get(name)?.source ?? guessedSource;
    add({ name, which: 'port', source, hasAddress: port !== undefined });
  }

  for (const { name, source } of variables) {
    const part = findLoginPart(name, needingLogin);
    // Redis has numbered databases, and each number works on the cluster too.
    if (part !== null && (part !== 'database' || hasSql(engine)))
      add({ name, which: part, source, hasAddress: false });
  }
  return Array.from(entries.values(), aimAtReplicas);
}

/** The entries for the main store, and then for that of `--with`. */
export function mapStoreVariables(
  variables: readonly ProjectVariable[],
  [main, second]: readonly EngineRow[],
): readonly EnvEntry[] {
  const ofSecond = second === undefined ? [] : mapVariables(variables, second);
  return [...mapVariables(variables, main!), ...ofSecond.map((entry) => addKeyword('redis', entry))];
}

/** The variables that replab sets or unsets for these stores without `--env`. No cluster has to run. */
export function listDefaultNames(stores: readonly EngineRow[]): readonly string[] {
  const noLogin = { url: '', host: '', port: '', user: '', password: '', database: '' };
  const names = stores.length > 1 ? ['REPLICA_URL', 'REDIS_REPLICA_URL'] : ['REPLICA_URL'];
  for (const { variables } of stores)
    names.push(variables.url, ...Object.keys(variables.list?.(noLogin, () => '') ?? {}));
  return names;
}

/**
 * `postgresql` for `jdbc:postgresql://…`, `postgresql+psycopg` for SQLAlchemy, and `pgsql` for PDO's `pgsql:host=…`.
 * Only the first word counts, because a commit message in the environment of a CI job may mention a URL.
 */
export function readScheme(value: string): string | null {
  return /^\S*?\b([a-z][\w+]{0,30}):(?:\/\/|host=)/i.exec(value)?.[1]?.toLowerCase() ?? null;
}

export function isSchemeOf(scheme: string, engine: EngineRow): boolean {
  return scheme.split('+').some((word) => engine.variables.words.includes(word));
}

/** The form in which the variable holds the address of such a database; null if it does not. */
function chooseAddressForm(name: string, value: string, engine: EngineRow): string | null {
  const { part } = splitName(name);
  const isNamed = part !== null && isNamedAfter(name, engine);

  const scheme = readScheme(value);
  if (scheme !== null && isSchemeOf(scheme, engine)) return chooseUrlForm(scheme, value, engine);
  // Ecto has one scheme for all SQL engines, and etcd and CouchDB speak HTTP. So the name decides.
  const neutralSchemes = hasSql(engine) ? ['ecto'] : ['http', 'https'];
  if (isNamed && neutralSchemes.includes(scheme!)) return 'leader';
  if (scheme !== null || /^(?:jdbc|file|sqlite3?):/.test(value)) return null;

  if (/^\S*@tcp\(/.test(value)) return engine.urlForms?.hasGoForm === true ? 'go' : null;
  // The keywords of libpq or ADO.NET: `host=localhost dbname=shop`.
  const hasKeywords =
    /^\w+(?: id)?=/i.test(value) &&
    /\b(?:host|server)=/i.test(value) &&
    /\b(?:dbname|database)=/i.test(value);
  if (hasKeywords && hasSql(engine)) return 'leader';

  if (!isNamed) return null;
  // A socket wins over the host, and the cluster has none, so the variable has to become empty.
  if (part === 'socket') return value === '' ? null : emptyConstant;
  return part !== 'port' && /^[\w.-]*:\d+$/.test(value) ? 'host:port' : part;
}

function chooseUrlForm(scheme: string, value: string, engine: EngineRow): string {
  if (!hasSql(engine)) return 'leader';
  if (value.startsWith('jdbc:')) return `jdbc,${scheme}://`;
  // A scheme such as `mysql2://` selects the driver. One such as `prisma+postgres://` selects a hosted service.
  const selectsDriver = value.startsWith(`${scheme}://`) && isSchemeOf(scheme.split('+')[0]!, engine);
  return selectsDriver && scheme !== engine.database!.schemes[0] ? `${scheme}://` : 'leader';
}

/** `DB_HOST` is named after each SQL engine, `POSTGRES_HOST` after one, and `REDIS_DB_HOST` only after Redis. */
function isNamedAfter(name: string, engine: EngineRow): boolean {
  const words = splitName(name).prefix.split(/[^a-z]+/);
  const hasOneOf = (known: readonly string[]): boolean => words.some((word) => known.includes(word));
  if (hasOneOf(engine.variables.words)) return true;
  const namesAnother = hasOneOf(foreignWords) || engines.some(({ variables }) => hasOneOf(variables.words));
  return hasSql(engine) && hasOneOf(sqlWords) && !namesAnother;
}

function splitName(name: string): SplitName {
  const core = toCore(name);
  for (const [part, suffix] of Object.entries(addressSuffixes))
    if (suffix.test(core)) return { prefix: core.replace(suffix, ''), part };
  return { prefix: core, part: null };
}

function findLoginPart(name: string, prefixes: ReadonlySet<string>): string | null {
  const core = toCore(name);
  for (const prefix of prefixes) {
    const rest = core.startsWith(prefix) ? core.slice(prefix.length) : '';
    for (const [part, suffix] of Object.entries(loginSuffixes)) if (suffix.test(rest)) return part;
  }
  return null;
}

function toCore(name: string): string {
  return name.replace(qualifier, '').toLowerCase();
}

function aimAtReplicas(entry: EnvEntry): EnvEntry {
  return /(?:^|_)(?:read|replica|readonly)(?:_|$)/i.test(entry.name) ? addKeyword('replicas', entry) : entry;
}

/** `redis` turns `host` into `redis,host`, and `leader` into `redis`. */
function addKeyword(keyword: string, entry: EnvEntry): EnvEntry {
  if (entry.which === emptyConstant) return entry;
  return { ...entry, which: entry.which === 'leader' ? keyword : `${keyword},${entry.which}` };
}
