/**
 * The building blocks of the conditions of `replab wait`, such as `caught-up`. The command evaluates a condition on one
 * snapshot of the cluster after another. A condition returns null once it holds, and until then the reason, such as "n2 is
 * paused".
 */
import { isDown } from './cluster-view.ts';
import { eachShard } from '../../model/shard-view.ts';
import type { NodeView, Snapshot } from '../../model/snapshot.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ClientKind } from './client-rules.ts';
import type { HealthFinding } from '../../replication/status/observer.ts';
import type { Advice } from '../../lib/advice.ts';

/** A text for people that says what is missing; null if nothing is. */
export type UnmetReason = string | null;

/** Why a snapshot does not meet a condition. */
export interface Unmet {
  readonly text: string;
  /** The node that the wait is for. */
  readonly node: NodeId | null;
  /** The problem that the supervisor's health check has found, if that is the reason. */
  readonly finding?: HealthFinding;
  readonly needsRepair?: boolean;
  /** The shard that misses the condition, if there are several. */
  readonly shard?: number;
}

export function unmet(node: NodeId | null, clause: string): Unmet {
  return { node, text: node === null ? clause : `${node} ${clause}` };
}

/** Judges one snapshot after another; null if it meets the condition. It may remember earlier ones. */
export type Condition = (snapshot: Snapshot) => Unmet | null;

/** An entry of the table of conditions. */
export interface ConditionDefinition {
  readonly summary: string;
  /** `nodes`: the nodes that the user named; empty if the user named none. */
  create(nodes: readonly NodeId[], kind: ClientKind): Condition;
  /** The result for people, once the condition holds. The default is its name. */
  describe?(snapshot: Snapshot): string;
  /** If more time does not help: the command line that makes it true, or null if there is none. */
  remedy?(asked: WaitTarget): Advice | null;
}

export interface WaitTarget {
  readonly cluster: string;
  /** The first node that the user named. */
  readonly node: NodeId | null;
  readonly shard: number | null;
}

/** The nodes that the user has named, or else all that are not down. */
export function chosen<N extends Pick<NodeView, 'id' | 'state'>>(
  all: readonly N[],
  named: readonly NodeId[],
): readonly N[] {
  return all.filter((node) => (named.length === 0 ? !isDown(node) : named.includes(node.id)));
}

/** The first node that lacks something, or null. */
export function firstMissing<N extends Pick<NodeView, 'id'>>(
  nodes: readonly N[],
  missing: (node: N) => UnmetReason,
): Unmet | null {
  for (const node of nodes) {
    const found = missing(node);
    if (found !== null) return unmet(node.id, found);
  }
  return null;
}

/** A condition that must hold in every shard. Each shard gets its own instance, which may remember earlier snapshots. */
export function inEveryShard(create: () => Condition): Condition {
  const conditions: Condition[] = [];
  return (snapshot) => {
    const shards = eachShard(snapshot);
    const results = shards.map((ofShard, shard) => (conditions[shard] ??= create())(ofShard));
    const first = results.findIndex((missing) => missing !== null);
    const found = results[first] ?? null;
    return found === null || shards.length === 1
      ? found
      : { ...found, shard: first, text: `${found.text} (shard ${first})` };
  };
}

/** Unmet if a node is in an outdated epoch, because agreement there proves nothing. `only` limits this to some nodes. */
export function unmetIfOutdated({ health }: Snapshot, only: readonly NodeId[] = []): Unmet | null {
  const finding = health.shards
    .flatMap(({ findings }) => findings)
    .find(({ kind, node }) => kind === 'outdated' && (only.length === 0 || only.includes(node!)));
  return finding === undefined ? null : { text: finding.text, node: finding.node, finding };
}
