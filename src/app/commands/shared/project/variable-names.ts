/**
 * What the name of a variable says about it. The names of one connection share a prefix, and end with their part:
 *
 *     name                  prefix       part       named after PostgreSQL
 *     DB_HOST               db           host       plainly
 *     DB_PASSWORD           db           password   plainly
 *     VECTOR_DB_HOST        vector_db    host       with another word, so it may belong to another service
 *     MONGO_DB_HOST         mongo_db     host       no
 */
import { hasSql } from '../../../../cluster/servers/engine-lists.ts';
import type { EngineDescriptor } from '../../../../engines/engine-descriptor.ts';
import { engines } from '../../../../engines/engines.ts';

export type AddressPart = 'url' | 'host:port' | 'host' | 'socket' | 'port';
export type LoginPart = 'user' | 'password' | 'database';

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

/** The words for an SQL engine of replab, and for the databases that it cannot run. */
export const sqlDatabaseWords: readonly string[] = [
  ...foreignWords,
  ...engines.filter(hasSql).flatMap(({ variables }) => variables.words),
];

const sqlWords = ['db', 'database', 'datasource', 'sql', 'rds', 'typeorm'];
/** These name a stage, a role or a library, and so no other service. */
const neutralWords =
  'app default dev development direct django jdbc local main master primary prod production read reader readonly replica ro rw spring sqlalchemy test testing write writer'.split(
    ' ',
  );

const addressSuffixes: Readonly<Record<AddressPart, RegExp>> = {
  url: /_*(?:(?:connection_)?(?:url|uri)|dsn|connection_?string)$/,
  'host:port': /_*addr(?:ess)?$/,
  host: /_*(?:host(?:name)?|server|endpoint)$/,
  socket: /_*(?:unix_?)?socket$/,
  port: /_*(?<!re|im|ex|sup|trans|pass)port$/,
};
/** `SHOP_DB_NAME` may belong to `SHOP_DB_HOST` or to `SHOP_HOST`, so a name can have several readings. */
const loginSuffixes: readonly (readonly [LoginPart, RegExp])[] = [
  ['user', /_*user(?:_?name)?$/],
  ['password', /_*(?:pass(?:word|wd)?|pwd)$/],
  ['database', /_*name$/],
  ['database', /_*(?:db|database)(?:_?name)?$/],
];
/** A suffix that is ignored, such as `_TEST` in `DB_HOST_TEST`. */
const qualifier = /_(?:test|dev|prod|local|read|write|replica|primary|master|r[ow]|\d)$/i;

/** `part` is null if the name announces no part of an address. */
export function splitName(name: string): { readonly prefix: string; readonly part: AddressPart | null } {
  const core = toCore(name);
  for (const [part, suffix] of Object.entries(addressSuffixes))
    if (suffix.test(core)) return { prefix: core.replace(suffix, ''), part: part as AddressPart };
  return { prefix: core, part: null };
}

/** Each way to read the name as a part of a login. */
export function listLoginReadings(
  name: string,
): readonly { readonly prefix: string; readonly part: LoginPart }[] {
  const core = toCore(name);
  const fitting = loginSuffixes.filter(([, suffix]) => suffix.test(core));
  return fitting.map(([part, suffix]) => ({ prefix: core.replace(suffix, ''), part }));
}

/** `db` is named after each SQL engine, `postgres` after one, and `redis_db` only after Redis. */
export function isNamedAfter(prefix: string, engine: EngineDescriptor): boolean {
  const words = splitWords(prefix);
  const hasOneOf = (known: readonly string[]): boolean => words.some((word) => known.includes(word));
  if (hasOneOf(engine.variables.words)) return true;
  const namesAnother = hasOneOf(foreignWords) || engines.some(({ variables }) => hasOneOf(variables.words));
  return hasSql(engine) && hasOneOf(sqlWords) && !namesAnother;
}

const databaseWords = new Set([
  ...sqlWords,
  ...foreignServers.filter((word) => !['consul', 'kafka', 'nats', 'rabbitmq'].includes(word)),
  ...engines.flatMap(({ variables }) => variables.words),
  ...'ecto pgbouncer pgpool proxysql timescaledb'.split(' '),
]);
/** With one of these, a name belongs to an application or a tool, as in `node-postgres-api` or ELASTIC_APM_SERVER_URL. */
const toolWords = new Set(['api', 'apm', 'commander', 'exporter', 'studio', 'ui']);

/** Whether a name, a scheme or an image stands for any database or its pooler, as `redis_sentinels` and `mongodb+srv` do. */
export function namesDatabase(text: string): boolean {
  const words = new Set(splitWords(text.toLowerCase()));
  return !words.isDisjointFrom(databaseWords) && words.isDisjointFrom(toolWords);
}

/** True for `test_db`, and false for `vector_db` and `db_ssh`. */
export function isPlainlyNamedAfter(prefix: string, engine: EngineDescriptor): boolean {
  const known = [...engine.variables.words, ...sqlWords, ...neutralWords];
  return isNamedAfter(prefix, engine) && splitWords(prefix).every((word) => known.includes(word));
}

/** A follower refuses writes, so doubt means the leader: `READ_MODEL_DB_URL` and `DB_READ_WRITE_URL` name no replica. */
export function namesReplica(name: string, engine: EngineDescriptor): boolean {
  const words = splitWords(name.toLowerCase().replace('read_only', 'readonly'));
  if (words.includes('write') || words.includes('rw')) return false;
  if (words.includes('replica') || words.includes('readonly')) return true;
  const reads = words.some((word) => ['read', 'reader', 'ro'].includes(word));
  return reads && isPlainlyNamedAfter(splitName(name).prefix, engine);
}

/** `DB_PORT_RO` for `DB_HOST_RO`. */
export function namePortOf(hostName: string): string {
  return hostName.replace(/(?:HOST(?:NAME)?|SERVER|ENDPOINT)(?!.*(?:HOST|SERVER))/i, (word) =>
    word === word.toLowerCase() ? 'port' : 'PORT',
  );
}

function splitWords(text: string): readonly string[] {
  return text.split(/[^a-z]+/).filter((word) => word !== '');
}

function toCore(name: string): string {
  return name.replace(qualifier, '').toLowerCase();
}
