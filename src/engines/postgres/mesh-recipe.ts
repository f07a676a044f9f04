import type { MeshControl } from '../../cluster/servers/mesh-control.ts';
import type { ServerNode } from '../../cluster/servers/server.ts';
import { readMajorVersion } from './find-postgres.ts';
import { defineLogicalRecipe, type LogicalPlan } from './logical/server.ts';

function planMesh(node: ServerNode): LogicalPlan {
  const others = node.readSetting().members.filter((id) => id !== node.id);
  // Nothing fails over, so a slow link matters more than an early notice of a silence.
  const settings = {
    wal_sender_timeout: '6s',
    wal_receiver_timeout: '6s',
    ...(readMajorVersion(node.installation) >= 18 && { max_active_replication_origins: 100 }),
  };
  return { sources: others, readers: others, isMesh: true, settings };
}

export const pgMeshRecipe = defineLogicalRecipe<MeshControl>(planMesh, (server) => ({
  ...server.common,
  skip: (source) => server.skip(source),
  async status() {
    const { subscriptions, ...state } = await server.read();
    return {
      ...state,
      applied: Object.fromEntries(subscriptions.map(({ node, applied }) => [node, applied])),
      sources: subscriptions.map(({ node, isHeard, halt }) => ({
        node,
        isHeard,
        halt: halt?.reason ?? null,
        needsSkip: halt !== null && halt.manualFix === undefined,
        manualFix: halt?.manualFix,
      })),
      suspects: [],
      stopped: null,
      digest: null,
    };
  },
}));
