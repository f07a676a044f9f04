import type { ClusterSpec } from '../../model/spec.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { findMode } from '../../replication/modes.ts';
import { findModeOf } from '../../engines/engines.ts';
import type { ClusterConnection } from './cluster-connection.ts';
import { clientRules, type ClientRules, type Losses } from './client-rules.ts';

/** The rules that the mode of a cluster has for its clients. */
export interface ModeRules extends ClientRules {
  /** Answers name the versions that they show, and writes say which of them they replace. */
  readonly hasContexts: boolean;
  /** The number of nodes that keep each key. */
  readonly replicas: number;
  /** A key can have several values at the same time. */
  readonly hasSiblings: boolean;
  /** Several nodes take writes of a key, and only one of concurrent writes stays. */
  readonly dropsWrites: boolean;
  /** The role in which a node answers reads. */
  readRole(takesWrites: boolean): string;
}

export function modeRules(spec: ClusterSpec): ModeRules {
  const { options, nodes } = spec;
  const rules = clientRules(spec);
  const { accepted, readRoles, replicasOfKey, hasSiblings } = findModeOf(spec)!;
  return {
    ...rules,
    hasContexts: accepted.parts.includes('context'),
    replicas: replicasOfKey(options, nodes),
    hasSiblings: hasSiblings(options),
    dropsWrites: rules.writer === null && !hasSiblings(options),
    readRole(takesWrites) {
      const roles = Object.keys(readRoles);
      return (takesWrites ? roles[0] : roles.at(-1)) ?? 'replica';
    },
  };
}

/** `3 at the leader, 1 at followers`; empty if all nodes are alike. */
export function readPlaces(mode: string, readsAt: Readonly<Record<string, number>>): string {
  const roles = Object.entries(findMode(mode)?.readRoles ?? {});
  return roles.map(([role, words]) => `${readsAt[role] ?? 0} ${words}`).join(', ');
}

/** The command line that waits until nodes that were down or cut off take part again. */
export function waitUntilBack({ name, spec }: { readonly name: string; readonly spec: ClusterSpec }): string {
  return `replab wait -c ${name} ${clientRules(spec).back}`;
}

/** Finds the writes that nodes have discarded since `before`, the snapshot from when a command began. */
export async function findLosses(cluster: ClusterConnection, before: Snapshot): Promise<Losses> {
  const { losses } = clientRules(before);
  return losses === null ? { lost: null, lines: [], next: [] } : await losses.since(cluster, before);
}
