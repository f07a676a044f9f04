import { builtInEngine } from '../model/spec.ts';
import type { ModeFace } from '../replication/mode.ts';
import { findMode, type ModeName } from '../replication/modes.ts';
import { etcdEngine } from './etcd/etcd.ts';
import { mariadbEngine } from './mariadb/mariadb.ts';
import { postgresEngine } from './postgres/postgres.ts';
import type { RealEngine, RealMode } from '../cluster/servers/real-engine.ts';
import { redisEngine } from './redis/redis.ts';

export { builtInEngine };

/** One row for each real engine. README.md says what a new one needs. */
export const realEngines: readonly RealEngine[] = [postgresEngine, redisEngine, mariadbEngine, etcdEngine];

export const engineNames: readonly string[] = [builtInEngine, ...realEngines.map(({ name }) => name)];

/** A specification and a snapshot both have these fields. */
export interface EngineAndMode {
  readonly engine: string;
  readonly mode: string;
}

/** Null for the built-in engine. */
export function findRealEngine(name: string): RealEngine | null {
  return realEngines.find((engine) => engine.name === name) ?? null;
}

export function findRealMode({ engine, mode }: EngineAndMode): RealMode | null {
  const modes = findRealEngine(engine)?.modes ?? {};
  return Object.hasOwn(modes, mode) ? modes[mode as ModeName]! : null;
}

/** A mode as an engine has it: with the options, operations and fields of that engine. Null: it has no such mode. */
export function findModeOf(cluster: EngineAndMode): ModeFace | null {
  return cluster.engine === builtInEngine ? findMode(cluster.mode) : (findRealMode(cluster)?.face ?? null);
}
