/**
 * How to run a node under `--log logical`: the leader publishes all tables, and each follower subscribes to it. A subscriber
 * has a WAL of its own, so it can never become the leader, and the control has no failover `steps`.
 */
import type { ServerNode } from '../../../cluster/servers/server.ts';
import type { LeaderControl } from '../../../cluster/servers/leader-control.ts';
import { defineLogicalRecipe, type LogicalPlan } from './server.ts';
import { logicalSystem, namePgBranch } from '../wal-point.ts';
import { resolveSettings } from '../../../cluster/servers/setting-table.ts';
import { pgCommonSettings, pgLeaderSettings, pgLogicalSettings } from '../setting-table.ts';

/** The roles never change. A subscriber is not in recovery, so only `replab.role` tells drivers its role. */
function planPublication(node: ServerNode): LogicalPlan {
  const { id, source } = node;
  const settings = resolveSettings([...pgCommonSettings, ...pgLeaderSettings, ...pgLogicalSettings], node);
  if (source === null) {
    const readers = node.readSetting().members.filter((member) => member !== id);
    return { sources: [], readers, isMesh: false, settings: { ...settings, 'replab.role': 'publisher' } };
  }
  return {
    sources: [source],
    readers: [],
    isMesh: false,
    settings: { ...settings, 'replab.role': 'subscriber', synchronous_standby_names: '' },
  };
}

/** All offsets are positions in the WAL of the publisher, so every node reports the same fixed branch (timeline). */
export const publicationRecipe = defineLogicalRecipe<LeaderControl>(planPublication, (server) => ({
  ...server.common,
  skip: () => server.skip(null),
  async status() {
    const { written, pending, losesAtKill, keys, subscriptions, inactiveSlots, lostReaders, commits } =
      await server.read();
    const asPublisher = { node: null, applied: written, isHeard: false, halt: null };
    const { node: source, applied, isHeard, halt } = subscriptions[0] ?? asPublisher;
    return {
      leads: source === null,
      branch: namePgBranch(logicalSystem, 1),
      ancestors: [],
      epochNumber: 1,
      received: applied,
      applied,
      source,
      hearsSource: isHeard,
      suspects: source === null || isHeard || halt !== null ? [] : [source],
      stopped: halt === null ? null : `halted at a transaction from ${source}: ${halt.reason}`,
      haltReason: halt?.reason,
      needsSkip: halt !== null && halt.manualFix === undefined,
      manualFix: halt?.manualFix,
      cannotLead: true,
      keys,
      pending,
      copy: null,
      degraded: false,
      losesAtKill,
      ...commits,
      inactiveSlots,
      lostReaders,
      allowsAsyncCommit: true,
      localCommit: await server.readLocalCommit(),
      digest: null,
    };
  },
}));
