/**
 * How to run a node under `--mode multi-leader`. The nodes form a full mesh of logical replication: n1 subscribes to n2 and
 * n3, and they subscribe to n1. Sequences are not replicated, so `serial` ids collide.
 */
import type { MeshControl } from '../../cluster/servers/mesh-control.ts';
import type { ServerNode } from '../../cluster/servers/server.ts';
import { defineLogicalRecipe, type LogicalPlan } from './logical/server.ts';
import { resolveSettings } from '../../cluster/servers/setting-table.ts';
import { pgCommonSettings, pgLogicalSettings, pgMeshSettings } from './setting-table.ts';

function planMesh(node: ServerNode): LogicalPlan {
  const others = node.readSetting().members.filter((id) => id !== node.id);
  const settings = resolveSettings([...pgCommonSettings, ...pgLogicalSettings, ...pgMeshSettings], node);
  return { sources: others, readers: others, isMesh: true, settings };
}

export const pgMeshRecipe = defineLogicalRecipe<MeshControl>(planMesh, (server) => ({
  ...server.common,
  skip: (source) => server.skip(source),
  async status() {
    const { subscriptions, commits: _, ...state } = await server.read();
    return {
      ...state,
      lastWrites: Object.fromEntries(subscriptions.map(({ node, lastWrite }) => [node, lastWrite])),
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
