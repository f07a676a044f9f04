/**
 * The table of all engines, and look-ups in it. A cluster's *kind* is its mode on its engine, such as `single-leader` on `redis`.
 */
import type { ModeName } from '../replication/modes.ts';
import { couchdbEngine } from './couchdb/couchdb.ts';
import { etcdEngine } from './etcd/etcd.ts';
import { mariadbEngine } from './mariadb/mariadb.ts';
import { mysqlEngine } from './mysql/mysql.ts';
import { postgresEngine } from './postgres/postgres.ts';
import type { ServerEngine } from '../cluster/servers/server-engine.ts';
import { redisEngine } from './redis/redis.ts';
import type { ClusterKind, EngineAndMode } from '../cluster/servers/kind.ts';
import type { EngineDescriptor } from './engine-descriptor.ts';
import { replabEngine } from './replab/replab.ts';
import { usageError, ReplabError } from '../cluster/control/errors/errors.ts';
import { programEngine } from './program/program.ts';

/**
 * The descriptor of each engine that `--engine` chooses. README.md says what a new one needs. `programEngine` is not here,
 * because it needs a command from the user; `findEngine` knows it.
 */
export const engines: readonly EngineDescriptor[] = [
  replabEngine,
  postgresEngine,
  redisEngine,
  mariadbEngine,
  mysqlEngine,
  etcdEngine,
  couchdbEngine,
];

export const engineNames: readonly string[] = engines.map(({ name }) => name);

export function findEngine(name: string): EngineDescriptor | null {
  return [...engines, programEngine].find((engine) => engine.name === name) ?? null;
}

export function nameDefaultMode({ modes }: Pick<EngineDescriptor, 'modes'>): string {
  return Object.keys(modes)[0]!;
}

/** Null if there is no such engine, or if it lacks the mode. */
export function findKind(names: EngineAndMode): (ClusterKind & { readonly engine: EngineDescriptor }) | null {
  const engine = findEngine(names.engine);
  if (engine === null || !Object.hasOwn(engine.modes, names.mode)) return null;
  return { ...engine.modes[names.mode as ModeName]!, engine };
}

/** Throws `usage` where `findKind` finds none. */
export function requireKind(names: EngineAndMode): ClusterKind & { readonly engine: EngineDescriptor } {
  const kind = findKind(names);
  if (kind !== null) return kind;
  const missing = findEngine(names.engine) === null ? 'engine' : 'mode';
  throw usageError('up', `There is no ${missing} ${JSON.stringify(names[missing])}.`);
}

/** Only a later replab can have made a cluster whose kind this one lacks. */
export function refuseNewerKind(cluster: string, names: EngineAndMode): void {
  const detail = `It runs the mode ${names.mode} on the engine ${names.engine}, which this version cannot`;
  if (findKind(names) === null) throw new ReplabError('state-newer', { cluster, detail });
}

/** The products that the machine must have. `attach` and `sink` find them by their URLs. */
export const databases: readonly ServerEngine[] = engines.flatMap(({ database }) => database ?? []);
