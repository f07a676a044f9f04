import { defineMeshEngineMode } from '../../replication/multi-leader/servers/mode.ts';
import { listMeshEdges } from '../../replication/multi-leader/servers/topology.ts';
import type { ServerMode } from '../../cluster/servers/server-engine.ts';
import { readMajorVersion } from './find-postgres.ts';
import { sqlEngineOperations } from '../../cluster/servers/drivers/sql-operations.ts';
import { laggingByLink } from '../../cluster/servers/lagging.ts';

export const pgMeshMode: ServerMode = {
  descriptor: defineMeshEngineMode({
    summary:
      'each server takes writes, and subscribes to the own changes of all others; nothing resolves conflicts',
    options: [],
    operations: sqlEngineOperations,
    unit: 'byte',
    sendsOnlyOwn: true,
    findOptionsMistake: (options, members) =>
      listMeshEdges(options, members).length === members.length * (members.length - 1)
        ? null
        : 'topology: PostgreSQL needs all-to-all, because a server with origin=none does not pass on the changes of others',
  }),
  lagging: () => laggingByLink,
  findMisfit: (installation) =>
    readMajorVersion(installation) >= 16
      ? null
      : `In PostgreSQL ${installation.version}, changes would circle between the leaders for ever; \`origin = none\` stops that, and needs version 16 or newer.`,
  omitsSchema: () => true,
  loadRecipe: async () => (await import('./mesh-recipe.ts')).pgMeshRecipe,
};
