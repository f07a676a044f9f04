import { defineMeshEngineMode } from '../../replication/multi-leader/servers/mode.ts';
import type { Op } from '../../replication/request.ts';
import { electionTimeout } from '../../replication/shared-options.ts';
import type { ServerMode } from '../../cluster/servers/server-engine.ts';
import { binlogOption } from './options.ts';

export function defineMariaMesh(operations: readonly Op['kind'][]): ServerMode {
  return {
    face: defineMeshEngineMode({
      summary: 'each server takes writes and copies the binary logs of others; it resolves no conflicts',
      options: [binlogOption, electionTimeout],
      operations,
      unit: 'transaction',
    }),
    loadRecipe: async () => (await import('./mesh-control.ts')).mariaMeshRecipe,
  };
}
