import type { DumpEngine } from '../cluster/init/host.ts';
import type { EngineAccess } from '../cluster/client/engine-access.ts';
import { findDefaultInstallation } from '../cluster/installations/find.ts';
import type { ServerEngine } from '../cluster/servers/server-engine.ts';
import type { EngineHosting } from '../cluster/supervisor/supervisor-kind.ts';
import { engineMisfits } from '../faults/on-engines.ts';

/** A row of the table of engines. It loads code on demand, because a process needs one side of one engine. */
export interface EngineRow extends DumpEngine {
  /** The contract through which a mode steers the nodes: commands to replicas, the `ServerControl` of a server, or none. */
  readonly steering: 'replicas' | 'servers' | 'programs';
  /** Parts of general features that the server cannot give, each with the reason. */
  readonly lacks?: Readonly<Record<string, string>>;
  loadHosting(): Promise<EngineHosting>;
  loadAccess(): Promise<EngineAccess>;
}

const listTables = `select table_name as name from information_schema.tables
  where table_schema not in ('information_schema', 'pg_catalog', 'mysql', 'performance_schema', 'sys')
  and left(table_name, 7) <> 'replab_' order by 1`;

/** Makes a row for a database server, from its driver and its recipes. */
export function defineServerEngine(
  row: Omit<ServerEngine, 'find'> & Pick<EngineRow, 'dumps' | 'lacks' | 'shardedProduct'>,
): EngineRow & ServerEngine {
  const engine: ServerEngine = { ...row, find: (env) => findDefaultInstallation(row, env) };
  return {
    namesSuspects: 'followers',
    variables: { url: 'DATABASE_URL', words: [engine.name] },
    ...engine,
    database: engine,
    productTitle: engine.title,
    sendsFrames: false,
    handoverFailsWrites: true,
    needsPacing: true,
    faultMisfits: engineMisfits,
    sql: { listTables, queriesMayWrite: true, endsWithClient: true, ...engine.sql },
    steering: 'servers',
    loadHosting: async () =>
      (await import('../cluster/supervisor/nodes/server-hosting.ts')).createServerHosting(engine),
    loadAccess: async () => (await import('../cluster/client/servers/access.ts')).createServerAccess(engine),
  };
}
