import { isDown } from './cluster-view.ts';
import { eachShard } from '../../model/shard-view.ts';
import type { NodeView, Snapshot } from '../../model/snapshot.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ClientKind } from './client-rules.ts';

/** Null if a snapshot meets the condition. Otherwise a text for people that says what is missing. */
export type Missing = string | null;

/** Judges one snapshot after another. It may remember earlier ones. */
export type Condition = (snapshot: Snapshot) => Missing;

export interface ConditionRow {
  readonly summary: string;
  /** `nodes`: the nodes that the user named; empty if the user named none. */
  create(nodes: readonly NodeId[], kind: ClientKind): Condition;
  /** The result for people, once the condition holds. The default is its name. */
  describe?(snapshot: Snapshot): string;
  /** If more time does not help: the command line that makes it true, or null if there is none. */
  remedy?(asked: WaitTarget): string | null;
}

export interface WaitTarget {
  readonly cluster: string;
  /** The first node that the user named. */
  readonly node: NodeId | null;
  readonly shard: number | null;
}

export function chosen<N extends Pick<NodeView, 'id' | 'state'>>(
  all: readonly N[],
  named: readonly NodeId[],
): readonly N[] {
  return all.filter((node) => (named.length === 0 ? !isDown(node) : named.includes(node.id)));
}

/** The text about the first node that lacks something, or null. */
export function firstMissing<N extends Pick<NodeView, 'id'>>(
  nodes: readonly N[],
  missing: (node: N) => Missing,
): Missing {
  for (const node of nodes) {
    const found = missing(node);
    if (found !== null) return `${node.id} ${found}`;
  }
  return null;
}

/** Creates a condition for each shard, because a condition may remember earlier snapshots. */
export function inEveryShard(create: () => Condition): Condition {
  const made: Condition[] = [];
  return (snapshot) => {
    const shards = eachShard(snapshot);
    const all = shards.map((one, shard) => (made[shard] ??= create())(one));
    const first = all.findIndex((missing) => missing !== null);
    if (first < 0) return null;
    return shards.length === 1 ? all[0]! : `${all[first]} (shard ${first})`;
  };
}

/** Nodes that agree prove nothing while another node has reached a later epoch. `only` limits this to some nodes. */
export function describeOutdated({ health }: Snapshot, only: readonly NodeId[] = []): Missing {
  const finding = health.shards
    .flatMap(({ findings }) => findings)
    .find(({ kind, node }) => kind === 'outdated' && (only.length === 0 || only.includes(node!)));
  return finding?.text ?? null;
}
