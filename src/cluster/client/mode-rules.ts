import type { Snapshot } from '../../model/snapshot.ts';
import { findMode } from '../../replication/modes.ts';
import type { ClusterConnection } from './cluster-connection.ts';
import type { Losses } from './client-rules.ts';
import { advise, type Advice } from '../../lib/advice.ts';

/** How a cluster keeps a key. That depends on its mode and on its options. */
export interface KeyRules {
  /** Answers name the versions that they show, and writes say which of them they replace. */
  readonly hasContexts: boolean;
  /** The number of nodes that keep each key. */
  readonly replicas: number;
  /** A key can have several values at the same time. */
  readonly hasSiblings: boolean;
  /** Several nodes take writes of a key, and only one of concurrent writes stays. */
  readonly dropsWrites: boolean;
}

export function keyRulesOf({ kind, spec }: Pick<ClusterConnection, 'kind' | 'spec'>): KeyRules {
  const hasSiblings = kind.descriptor.hasSiblings(spec.options);
  return {
    hasContexts: kind.descriptor.accepted.parts.includes('context'),
    replicas: kind.descriptor.replicasOfKey(spec.options, spec.nodes),
    hasSiblings,
    dropsWrites: kind.rules.leader === null && !hasSiblings,
  };
}

/** `3 at the leader, 1 at followers`; empty if all nodes are alike. */
export function describeReadRoles(mode: string, readsAt: Readonly<Record<string, number>>): string {
  const roles = Object.entries(findMode(mode)?.readRoles ?? {});
  return roles.map(([role, words]) => `${readsAt[role] ?? 0} ${words}`).join(', ');
}

/** The next step for nodes that were down or cut off. If they do not catch up by themselves, it shows what they lack. */
export function adviseAfterReturn({ name, kind }: Pick<ClusterConnection, 'name' | 'kind'>): Advice {
  return kind.rules.needsRepair === undefined
    ? advise('wait', name, [kind.rules.back])
    : advise('diff', name);
}

/** Finds the writes that nodes have discarded since `before`, the snapshot from when a command began. */
export async function findLosses(cluster: ClusterConnection, before: Snapshot): Promise<Losses> {
  const { losses } = cluster.kind.rules;
  return losses === null ? { lost: null, lines: [], next: [] } : await losses.since(cluster, before);
}
