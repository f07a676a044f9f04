/**
 * replab gives a program DATABASE_URL, but many programs read other variables, and would reach the user's own database.
 * This file picks those variables by their names and values, and says which entry of `env` points each at the cluster:
 *
 *     DB_HOST=localhost                        DB_HOST: host
 *     DB_PASSWORD=secret                       DB_PASSWORD: password, because DB_HOST is beside it
 *     STORE=postgresql+psycopg://localhost/a   STORE: postgresql+psycopg://
 *     VECTOR_DB_HOST=localhost                 VECTOR_DB_HOST: host, but only as a guess
 *     MONGO_DB_HOST=localhost                  nothing
 */
import { hasSql } from '../../../../cluster/servers/engine-lists.ts';
import type { EngineDescriptor } from '../../../../engines/engine-descriptor.ts';
import { readParameters, readScheme, readUrlForm, type UrlForm } from './connection-strings.ts';
import type { ProjectVariable } from './env-files.ts';
import {
  isNamedAfter,
  isPlainlyNamedAfter,
  listLoginReadings,
  namePortOf,
  namesReplica,
  splitName,
  type AddressPart,
  type LoginPart,
} from './variable-names.ts';

export interface EnvEntry extends UrlForm {
  readonly name: string;
  readonly part: AddressPart | LoginPart;
  readonly source: string;
  /** The variable now holds the address of a database. False for a part of the login, and for an empty value. */
  readonly hasAddress: boolean;
  readonly isReplica: boolean;
  /** It belongs to the store of `--with`. */
  readonly isSecond?: boolean;
  /** `by-name`: only its name suggests the database. `invented`: a host needs a port, but no file names this one. */
  readonly guess?: 'by-name' | 'invented' | undefined;
}

/** The variables with one prefix, such as DB_HOST, DB_PORT and DB_USER. */
interface Connection {
  readonly entries: Map<string, EnvEntry>;
  /** A connection string, the engine's name or default port as a value, or a name without another word shows that it leads to the database. */
  isClear: boolean;
}

/** One entry for each name, also for those that replab sets anyway. Of several values, the first address counts. */
export function mapVariables(
  variables: readonly ProjectVariable[],
  engine: EngineDescriptor,
): readonly EnvEntry[] {
  const connections = findAddresses(variables, engine);
  addPorts(connections, variables, engine);
  addLogins(connections, variables, engine);

  // A project whose only database variables are SHOP_DB_HOST and SHOP_DB_NAME leaves no doubt either.
  const candidates = [...connections.values()].filter(({ entries }) => entries.values().some(isAddress));
  if (candidates.length === 1)
    candidates[0]!.isClear ||= candidates[0]!.entries
      .values()
      .some(({ part }) => part === 'url' || part === 'database');

  // Beside a clear connection, a port that is invented for a guess would only be noise.
  const hasClear = candidates.some(({ isClear }) => isClear);
  const all: EnvEntry[] = [];
  for (const { entries, isClear } of connections.values())
    for (const entry of entries.values()) {
      if (isClear) all.push(entry);
      else if (entry.guess === undefined || !hasClear)
        all.push({ ...entry, guess: entry.guess ?? 'by-name' });
    }
  return all;
}

/** The entries for the main store, and then for that of `--with`. */
export function mapStoreVariables(
  variables: readonly ProjectVariable[],
  [main, second]: readonly EngineDescriptor[],
): readonly EnvEntry[] {
  const ofSecond = second === undefined ? [] : mapVariables(variables, second);
  return [...mapVariables(variables, main!), ...ofSecond.map((entry) => ({ ...entry, isSecond: true }))];
}

/** The variables that replab sets or unsets for these stores without `--env`. No cluster has to run. */
export function listDefaultNames(stores: readonly EngineDescriptor[]): readonly string[] {
  const noLogin = { url: '', host: '', port: '', user: '', password: '', database: '' };
  const names = stores.length > 1 ? ['REPLICA_URL', 'REDIS_REPLICA_URL'] : ['REPLICA_URL'];
  for (const { variables } of stores)
    names.push(variables.url, ...Object.keys(variables.list?.(noLogin, () => '') ?? {}));
  return names;
}

/** PGPORT, which replab sets anyway. In a project that names it, it is the port for POSTGRES_HOST too. */
export function findClientPort(
  variables: readonly ProjectVariable[],
  engine: EngineDescriptor,
): ProjectVariable | undefined {
  const names = listDefaultNames([engine]).filter((name) => name.endsWith('PORT'));
  return variables.find(({ name }) => names.includes(name));
}

/** Whether the variable tells a program the host of its database. */
export function isAddress({ part }: EnvEntry): boolean {
  return part === 'url' || part === 'host' || part === 'host:port';
}

/** The value for `env`, such as `leader`, `redis,host` or `go?parseTime=true`. */
export function formatMapping({
  part,
  format,
  scheme,
  parameters = [],
  isReplica,
  isSecond,
}: EnvEntry): string {
  // A socket wins over the host, and the cluster has none, so the variable gets the empty constant.
  if (part === 'socket') return '=';
  const keywords = [isSecond && 'redis', isReplica && 'replicas', format, scheme, part !== 'url' && part];
  const query = parameters.length > 0 ? `?${parameters.join('&')}` : '';
  return (keywords.filter(Boolean).join(',') || 'leader') + query;
}

/** The connections by their prefixes, with the variables that hold a part of an address. */
function findAddresses(
  variables: readonly ProjectVariable[],
  engine: EngineDescriptor,
): Map<string, Connection> {
  const connections = new Map<string, Connection>();
  for (const { name, value, source } of variables) {
    const url = readUrlForm(value, engine);
    const form = url === null ? chooseFormByName(name, value, engine) : { ...url, part: 'url' as const };
    if (form === null) continue;

    const { prefix } = splitName(name);
    const connection = connections.getOrInsertComputed(prefix, () => ({
      entries: new Map(),
      isClear: isPlainlyNamedAfter(prefix, engine),
    }));
    // In Compose, the host is the name of the service, which is usually that of the engine.
    const { words, defaultPort } = engine.variables;
    connection.isClear ||=
      url !== null ||
      value.startsWith('ecto://') ||
      words.includes(value) ||
      Number(value.split(':').at(-1)) === defaultPort;

    // `DB_URL=${DATABASE_URL}` follows a variable that is checked itself.
    const reference = /^\$\{?(\w{1,200})\}?$/.exec(value)?.[1];
    const followsAnother = reference !== undefined && chooseFormByName(reference, '', engine) !== null;
    // A port usually only configures Compose, unless `addPorts` finds its host.
    const hasAddress = value !== '' && !followsAnother && form.part !== 'port';
    const earlier = connection.entries.get(name);
    if (earlier === undefined || (hasAddress && !earlier.hasAddress))
      connection.entries.set(name, {
        ...form,
        name,
        source,
        hasAddress,
        isReplica: namesReplica(name, engine),
      });
  }
  return connections;
}

/** For a value that shows no database by itself. Null if the name does not either, or if the value shows another one. */
function chooseFormByName(
  name: string,
  value: string,
  engine: EngineDescriptor,
): (UrlForm & { readonly part: AddressPart }) | null {
  const { prefix, part } = splitName(name);
  if (part === null || !isNamedAfter(prefix, engine)) return null;
  // POSTGRES_PORT_HOST=15433 is the port on the host machine.
  if (part === 'host' && /^\d+$/.test(value)) return null;

  // Ecto has one scheme for all SQL engines, and etcd and CouchDB speak HTTP.
  const scheme = readScheme(value);
  const neutralSchemes = hasSql(engine) ? ['ecto'] : ['http', 'https'];
  if (scheme !== null)
    return neutralSchemes.includes(scheme) ? { part: 'url', ...readParameters(value) } : null;
  if (/^(?:jdbc|file|sqlite3?):|^\S*@tcp\(/.test(value)) return null;

  if (part === 'url' && /jdbc|spring_datasource/.test(prefix)) return { part, format: 'jdbc' };
  if (part === 'socket') return value === '' ? null : { part };
  return { part: part !== 'port' && /^[\w.-]*:\d+$/.test(value) ? 'host:port' : part };
}

/** Without its port, a program would look for replab's host at the default port, where the user's own server listens. */
function addPorts(
  connections: ReadonlyMap<string, Connection>,
  variables: readonly ProjectVariable[],
  engine: EngineDescriptor,
): void {
  const withValue = Map.groupBy(
    variables.filter(({ value }) => value !== ''),
    ({ name }) => name,
  );
  const clientPort = findClientPort(variables, engine);

  for (const { entries } of connections.values())
    for (const host of [...entries.values()].filter(({ part }) => part === 'host')) {
      const name = namePortOf(host.name);
      const port = entries.get(name);
      const set = withValue.get(name)?.[0];
      if (port !== undefined)
        entries.set(name, { ...port, ...(set && { source: set.source, hasAddress: true }) });
      else if (clientPort === undefined || host.isReplica)
        entries.set(name, { ...host, name, part: 'port', hasAddress: false, guess: 'invented' });
    }
}

/** A whole URL has the login in it. For a host, a port or a JDBC URL, the login is in other variables. */
function addLogins(
  connections: ReadonlyMap<string, Connection>,
  variables: readonly ProjectVariable[],
  engine: EngineDescriptor,
): void {
  const needingLogin = new Map<string, Connection>();
  for (const [prefix, connection] of connections)
    if (connection.entries.values().some(({ part, format }) => part !== 'url' || format === 'jdbc'))
      needingLogin.set(prefix, connection);

  for (const { name, source } of variables) {
    const reading = listLoginReadings(name).find(({ prefix }) => needingLogin.has(prefix));
    // Redis has numbered databases, and each number works on the cluster too.
    if (reading === undefined || (reading.part === 'database' && !hasSql(engine))) continue;
    const { entries } = needingLogin.get(reading.prefix)!;
    entries.getOrInsert(name, { name, part: reading.part, source, hasAddress: false, isReplica: false });
  }
}
