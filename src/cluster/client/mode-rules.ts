/**
 * Small questions that commands ask about a cluster's replication mode, such as "can a key have siblings?". The functions
 * read the mode's descriptor and rules, so that no command has to test the mode's name.
 */
import type { Snapshot } from '../../model/snapshot.ts';
import { findMode } from '../../replication/modes.ts';
import type { ClusterConnection } from './cluster-connection.ts';
import type { Losses } from './client-rules.ts';
import { advise, type Advice } from '../../lib/advice.ts';

/** How a cluster keeps a key. That depends on its mode and on its options. */
export interface KeyRules {
  /** Responses have a context (a version vector), and a write sends it back to say which versions it replaces. */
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

/** The command to suggest after nodes were down or cut off: `wait` if they catch up by themselves, and else `diff`. */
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
