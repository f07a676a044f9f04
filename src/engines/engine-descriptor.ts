/**
 * An engine is a program that can serve as the nodes of a cluster: PostgreSQL, Redis, replab's built-in database, and so on.
 * Its *descriptor*, in the table of `engines.ts`, is one object that says what it can do, and loads its code on demand.
 * All database servers share most of a descriptor, and `defineServerEngine` fills that in. For example, `redis/redis.ts`
 * passes the name `redis`, its packages, its replication modes and its own variable, REDIS_URL. It gets back a descriptor
 * that has these, and also `steering: 'servers'`, `namesSuspects: 'followers'` and the two loaders.
 */
import type { DumpEngine } from '../cluster/init/host.ts';
import type { EngineAccess } from '../cluster/client/engine-access.ts';
import { findDefaultInstallation } from '../cluster/installations/find.ts';
import type { ServerEngine } from '../cluster/servers/server-engine.ts';
import type { EngineHosting } from '../cluster/supervisor/supervisor-kind.ts';
import { engineMisfits } from '../faults/on-engines.ts';

/** Every command imports all descriptors. So they hold only facts, and a process loads just the code that it needs. */
export interface EngineDescriptor extends DumpEngine {
  /**
   * How replab controls the nodes, as to promote one. `replicas`: by commands to its built-in nodes. `servers`: through
   * the engine's `ServerControl`. `programs`: not at all, because the nodes are the user's own program.
   */
  readonly steering: 'replicas' | 'servers' | 'programs';
  /** Parts of replab's features that this engine lacks, each with the reason. `replab engines NAME` prints them. */
  readonly lacks?: Readonly<Record<string, string>>;
  /** The code that runs a node, and below, the code with which a client talks to one. */
  loadHosting(): Promise<EngineHosting>;
  loadAccess(): Promise<EngineAccess>;
}

/** Lists the user's tables: neither the system catalogs nor those of replab. */
const listTables = `select table_name as name from information_schema.tables
  where table_schema not in ('information_schema', 'pg_catalog', 'mysql', 'performance_schema', 'sys')
  and left(table_name, 7) <> 'replab_' order by 1`;

/** Completes the facts of one database server to a descriptor. `Engine` in `cluster/servers/kind.ts` describes each field. */
export function defineServerEngine(
  facts: Omit<ServerEngine, 'find'> & Pick<EngineDescriptor, 'dumps' | 'lacks' | 'shardedProduct'>,
): EngineDescriptor & ServerEngine {
  const engine: ServerEngine = { ...facts, find: (env) => findDefaultInstallation(facts, env) };
  return {
    // Defaults, which the engine may override.
    namesSuspects: 'followers', // Only followers report the nodes that they cannot reach.
    variables: { url: 'DATABASE_URL', words: [engine.name] }, // The environment of the user's program.
    ...engine,

    // The same for every server. Only within `sql` do the engine's own values win.
    database: engine, // The server that has to be installed.
    productTitle: engine.title,
    sendsFrames: false, // The proxy between the nodes sees a stream of bytes, and no single messages.
    handoverFailsWrites: true, // During a switchover, a write may fail instead of waiting.
    needsPacing: true, // A slow link would trip the server's timeouts, so replab raises them or delays gradually.
    faultMisfits: engineMisfits, // The faults that cannot be injected into a real server.
    sql: { listTables, queriesMayWrite: true, endsWithClient: true, ...engine.sql },
    steering: 'servers',
    loadHosting: async () =>
      (await import('../cluster/supervisor/nodes/server-hosting.ts')).createServerHosting(engine),
    loadAccess: async () => (await import('../cluster/client/servers/access.ts')).createServerAccess(engine),
  };
}
